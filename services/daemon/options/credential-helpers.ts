/** The two forms of `--registry-credential-helper`: the flag's text, and the config file's object. */
import { credentialHelperProgram } from '#lib/credential-helper';
import { unlessInvalid } from '#lib/errors';
import { isObject } from '#lib/objects';
import type { CredentialHelperRule } from '#machine/images/registry-client/node-logins';
import { parseImageReference } from '#model/base/image-reference';
import { unusable } from './option-reader.ts';

/** Parses `REGISTRY=HELPER:STACK,STACK`. */
export function parseHelperRule(text: string): CredentialHelperRule {
  const [, registry = '', helper = '', list] = /^([^=]+)=([^:]+):(.+)$/.exec(text) ?? [];
  const stacks = list?.split(',') ?? [''];
  if (!stacks.every((stack) => /^(?:\*|[a-zA-Z0-9][\w.-]*)$/.test(stack))) {
    throw unusable(`${text} must name a registry, a helper, and stacks or "*"`);
  }
  if (unlessInvalid(() => parseImageReference(`${registry}/a/b`))?.domain !== registry) {
    throw unusable(`${registry} must be HOST[:PORT], as in image names; Docker Hub is docker.io`);
  }
  credentialHelperProgram(helper);
  return { registry, helper, stacks };
}

/** Converts the value in the config file to the texts of flags. */
export function helperRuleTexts(value: unknown): string[] {
  const example = '[{"registry": "registry.example.com", "helper": "pass", "stacks": ["shop"]}]';
  return (Array.isArray(value) ? value : [undefined]).map((item: unknown) => {
    const { registry, helper, stacks, ...others } = isObject(item) ? item : {};
    const texts: unknown[] = [registry, helper, ...(Array.isArray(stacks) ? stacks : [undefined])];
    if (Object.keys(others).length > 0 || texts.some((text) => typeof text !== 'string')) {
      throw unusable(`must be like ${example}`);
    }
    return `${registry}=${helper}:${stacks}`;
  });
}
