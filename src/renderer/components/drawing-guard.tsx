// Shows an error when the window cannot be drawn, instead of leaving it empty. Recordings of other programs may cause that.
import { ImageOff } from 'lucide-react';
import { Component, type ReactNode } from 'react';
import { usePanel, useTape } from '../store/panel-context.tsx';
import { Button } from './button.tsx';
import { EmptyState } from './empty-state.tsx';

export function DrawingGuard({ children }: { children: ReactNode }) {
  const { tape } = usePanel();
  const moment = useTape(({ at }) => at);
  const canLeave = useTape(({ at, hasLive }) => at !== null && hasLive);
  const instead = (message: string) => (
    <EmptyState
      icon={<ImageOff size={24} />}
      title="This view cannot be displayed"
      action={
        canLeave ? (
          <Button onClick={() => tape.live()}>Back to live</Button>
        ) : (
          <Button onClick={() => location.reload()}>Reload the window</Button>
        )
      }
    >
      {message}
    </EmptyState>
  );
  return (
    <Guard moment={moment} onError={() => tape.pause()} instead={instead}>
      {children}
    </Guard>
  );
}

interface GuardProps {
  /** When it changes, drawing is tried again. */
  moment: number | null;
  onError: () => void;
  instead: (message: string) => ReactNode;
  children: ReactNode;
}

class Guard extends Component<GuardProps, { message: string | null }> {
  override state = { message: null };

  static getDerivedStateFromError(error: unknown) {
    return { message: error instanceof Error ? error.message : String(error) };
  }

  override componentDidCatch(): void {
    this.props.onError();
  }

  override componentDidUpdate({ moment }: GuardProps): void {
    if (this.state.message !== null && moment !== this.props.moment) this.setState({ message: null });
  }

  override render(): ReactNode {
    const { message } = this.state;
    return message === null ? this.props.children : this.props.instead(message);
  }
}
