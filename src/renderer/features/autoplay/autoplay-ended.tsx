// Replaces the window in a browser after autoplay's process has stopped.
import { Power } from 'lucide-react';
import { useEffect } from 'react';
import { EmptyState } from '../../components/empty-state.tsx';
import { usePanel } from '../../hooks/panel-context.tsx';

export function AutoplayEnded() {
  const { ui } = usePanel();
  useEffect(() => ui.setState({ isPresenting: false }), [ui]);
  return (
    <main role="status" className="h-full">
      <EmptyState icon={<Power size={24} />} title="Autoplay has ended">
        You can close this page. To play it again, run <code>quorumlab panel --autoplay</code>.
      </EmptyState>
    </main>
  );
}
