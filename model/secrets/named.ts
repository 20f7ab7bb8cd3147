/** Finds the secret that a setting names. */
import type { Secret } from '#proto/gen/swarm';

export interface SecretsView {
  readonly secret: { where(index: 'name', key: string): readonly Secret[] };
}

/** The newest version has the name. */
export function secretNamed(view: SecretsView, name: string): Secret | undefined {
  return view.secret
    .where('name', name.toLowerCase())
    .find(({ spec, internal }) => !internal && spec?.annotations?.name === name);
}
