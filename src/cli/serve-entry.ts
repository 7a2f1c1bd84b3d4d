// The program out/main/serve.js: an alias of `quorumlab panel --no-open`.
process.argv.splice(2, 0, 'panel', '--no-open');
// The URL keeps the bundler from moving the command line into a shared chunk, where it would not find the other built files.
await import(new URL('./cli.js', import.meta.url).href);
