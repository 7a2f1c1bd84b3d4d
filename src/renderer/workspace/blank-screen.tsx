// The black screen with which a speaker takes the audience's attention off the window.
import { useInterface, usePanel } from '../hooks/panel-context.tsx';

export function BlankScreen() {
  const { ui } = usePanel();
  if (!useInterface(({ isBlank }) => isBlank)) return null;
  return (
    <button
      type="button"
      className="blank-screen"
      aria-label="The screen is blank. Press any key to show it again."
      tabIndex={-1}
      onMouseDown={(event) => event.preventDefault()}
      onClick={() => ui.setState({ isBlank: false })}
    />
  );
}
