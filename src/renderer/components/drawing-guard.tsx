// Error boundaries, which confine a rendering error to one panel or dialog.
import { ImageOff } from 'lucide-react';
import { Component, type ReactNode } from 'react';
import { useInterface, usePanel, useTape } from '../hooks/panel-context.tsx';
import { Button } from './button.tsx';
import { EmptyState } from './empty-state.tsx';

/** Shows the error in place of a panel. `isBar` limits it to the height of its text. */
export function DrawingGuard({ children, isBar = false }: { children: ReactNode; isBar?: boolean }) {
  const { tape } = usePanel();
  const moment = useTape(({ at }) => at);
  const canLeave = useTape(({ at, hasLive }) => at !== null && hasLive);
  const fallback = (message: string, retry: () => void) => (
    <div role="alert" className={isBar ? undefined : 'h-full overflow-auto'}>
      <EmptyState
        icon={isBar ? null : <ImageOff size={24} />}
        title="This view cannot be displayed"
        action={
          <div className="flex gap-2">
            <Button onClick={retry}>Retry</Button>
            {canLeave ? <Button onClick={() => tape.live()}>Back to live</Button> : null}
          </div>
        }
      >
        {message}
      </EmptyState>
    </div>
  );
  const pauseReplay = (): void => {
    if (moment !== null) tape.pause();
  };
  return (
    <Guard resetKey={moment} onError={pauseReplay} fallback={fallback}>
      {children}
    </Guard>
  );
}

/** Closes a dialog that fails and reports the error in a notice. */
export function DialogGuard({ children }: { children: ReactNode }) {
  const { ui, actions } = usePanel();
  const overlay = useInterface((state) => state.overlay);
  const close = (message: string): void => {
    ui.setState({ overlay: null });
    actions.notify('The dialog cannot be displayed', message);
  };
  return (
    <Guard resetKey={overlay} onError={close} fallback={() => null}>
      {children}
    </Guard>
  );
}

interface GuardProps {
  /** Rendering is retried when this value changes. */
  resetKey: unknown;
  onError: (message: string) => void;
  fallback: (message: string, retry: () => void) => ReactNode;
  children: ReactNode;
}

class Guard extends Component<GuardProps, { message: string | null }> {
  override state = { message: null };
  readonly #retry = (): void => this.setState({ message: null });

  static getDerivedStateFromError(error: unknown) {
    return { message: error instanceof Error ? error.message : String(error) };
  }

  override componentDidCatch(error: unknown): void {
    this.props.onError(Guard.getDerivedStateFromError(error).message);
  }

  override componentDidUpdate({ resetKey }: GuardProps): void {
    if (this.state.message !== null && resetKey !== this.props.resetKey) this.#retry();
  }

  override render(): ReactNode {
    const { message } = this.state;
    return message === null ? this.props.children : this.props.fallback(message, this.#retry);
  }
}
