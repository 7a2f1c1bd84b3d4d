// The black screen with which a speaker takes the audience's attention off the window.
import { useStateOf, useStoreOf } from '../hooks/panel-context.tsx';
import type { StateDefinition } from '../store/stores.ts';

export const BLANK_STATE: StateDefinition<{ isBlank: boolean }> = { initial: { isBlank: false } };

export function BlankScreen() {
  const store = useStoreOf(BLANK_STATE);
  if (!useStateOf(BLANK_STATE, ({ isBlank }) => isBlank)) return null;
  return (
    <button
      type="button"
      className="blank-screen"
      aria-label="The screen is blank. Press any key to show it again."
      tabIndex={-1}
      onMouseDown={(event) => event.preventDefault()}
      onClick={() => store.setState({ isBlank: false })}
    />
  );
}
