// Makes forms work in a sandboxed iframe without `allow-forms`, where the browser sends no submit event.
import { useEffect } from 'react';

export function useFramedForms(): void {
  useEffect(() => {
    if (window.parent === window) return;
    window.addEventListener('click', onClick);
    window.addEventListener('keydown', onKeyDown);
    return () => {
      window.removeEventListener('click', onClick);
      window.removeEventListener('keydown', onKeyDown);
    };
  }, []);
}

function onClick(event: MouseEvent): void {
  const button = event.target instanceof Element ? event.target.closest('button') : null;
  if (button?.type === 'submit') submit(event, button.form);
}

/** If the form has a submit button, Enter clicks it. */
function onKeyDown(event: KeyboardEvent): void {
  if (event.key !== 'Enter' || !(event.target instanceof HTMLInputElement)) return;
  const { form } = event.target;
  if (form?.querySelector('[type="submit"]') === null) submit(event, form);
}

function submit(cause: Event, form: HTMLFormElement | null): void {
  if (form === null || cause.defaultPrevented) return;
  cause.preventDefault();
  if (form.noValidate || form.reportValidity())
    form.dispatchEvent(new Event('submit', { bubbles: true, cancelable: true }));
}
