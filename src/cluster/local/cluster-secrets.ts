// Gives the nodes of a local cluster the user's secrets.
import type { ClusterEngine } from '../../../engine/protocol/control/engine-profile.ts';
import { checkSettings } from '../../../engine/protocol/control/node-config.ts';
import { SECRET_VARIABLES, SECRETS, type Secrets } from '../../../engine/protocol/control/secrets.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { engineNamed } from '../engines.ts';
import type { NodeLauncher } from './node-launcher.ts';

/** Returns a launcher whose nodes require the secrets. Throws a UsageError if one is invalid, or the engine cannot use it. */
export function withSecrets(launcher: NodeLauncher, secrets: Secrets, engine: ClusterEngine): NodeLauncher {
  const given = SECRETS.filter((secret) => secrets[secret] !== undefined);
  const variables = given.map((secret) => SECRET_VARIABLES[secret]).join(' and ');
  if (!engineNamed(engine).acceptsSecrets && given.length > 0)
    throw new UsageError(
      `a local ${engine} cluster cannot use ${variables}, so every local user would have full access. To start it anyway, unset ${variables}`,
    );
  for (const secret of given) {
    try {
      checkSettings({ [secret]: secrets[secret] });
    } catch (error) {
      throw new UsageError(`${(error as Error).message}. Correct ${SECRET_VARIABLES[secret]}`);
    }
  }
  if (
    (secrets.alternatePassword && !secrets.password) ||
    (secrets.alternatePeerSecret && !secrets.peerSecret)
  )
    throw new UsageError(`an alternate secret also requires its main secret, but only ${variables} is set`);
  return { ...launcher, launch: (launch) => launcher.launch({ ...launch, secrets }) };
}
