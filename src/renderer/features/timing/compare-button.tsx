// Opens the comparison of results. The button is absent until there is a result.
import { Button, type ButtonProps } from '../../components/button.tsx';
import { usePanel, useView } from '../../store/panel-context.tsx';

export function CompareButton(props: Pick<ButtonProps, 'size' | 'onClickCapture'>) {
  const { ui } = usePanel();
  const hasResults = useView(({ results }) => results !== undefined);
  return hasResults ? (
    <Button
      size="small"
      {...props}
      aria-haspopup="dialog"
      data-no-image
      onClick={() => ui.setState({ overlay: 'compare' })}
    >
      Compare
    </Button>
  ) : null;
}
