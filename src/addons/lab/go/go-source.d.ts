// The bundler provides a file that is imported with `?raw` as a string.
declare module '*.go?raw' {
  const source: string;
  export default source;
}
