// What is about to be carried out, as a person would type it.
export function CommandLine({ text }: { text: string }) {
  return (
    <p className="selectable mt-3 max-h-40 overflow-y-auto rounded-md bg-sunken px-2.5 py-1.5 font-mono text-small break-all">
      {text}
    </p>
  );
}
