// Copies text, also where the Clipboard API is missing or forbidden, as in a sandboxed iframe.
import { toast } from 'sonner';

/** Shows a notice if the browser rejects both methods. */
export async function copyText(text: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    if (!copyByCommand(text))
      toast.error('Could not copy the text', { description: 'The browser denies access to the clipboard.' });
  }
}

function copyByCommand(text: string): boolean {
  const onCopy = (event: ClipboardEvent): void => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', onCopy);
  const isCopied = document.execCommand('copy');
  document.removeEventListener('copy', onCopy);
  return isCopied;
}
