import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Annotations, ContainerSpec, Driver, ServiceSpec, TaskSpec } from '#proto/gen/swarm';
import { environmentMax } from '../base/limits.ts';
import { logSettingsOf } from '../logging/log-driver.ts';
import { validateServiceSpec } from './service.ts';

function validate(container: Partial<ContainerSpec>): void {
  const task = TaskSpec.create({ container: ContainerSpec.create({ image: 'a', ...container }) });
  validateServiceSpec(ServiceSpec.create({ annotations: Annotations.create({ name: 'a' }), task }));
}

describe('the budget of a service’s templates', () => {
  const wide = '(printf "%1000000s" "")';
  const costly = {
    'many wide verbs': [`A={{printf "${'%1000000s'.repeat(200)}"}}`],
    'many large arguments': [`A={{len (and ${`(printf "%q" ${wide}) `.repeat(400)})}}`],
    'many copies that are never printed': [
      `A={{$a := ${wide}}}${'{{$b := printf $a}}'.repeat(999)}`,
    ],
    'many variables that each fit': Array.from({ length: 5 }, () => `A={{len ${wide}}}`),
    'a range over a long text': [`A={{range ${wide}}}{{end}}`],
  };
  for (const [name, env] of Object.entries(costly)) {
    it(`${name} → refused with the field and the limit`, () => {
      const message = /templates of one service .* more than \d+ .*ContainerSpec.Env\[\d\] A\)$/;
      assert.throws(() => validate({ env }), { code: 'invalid_argument', message });
    });
  }

  it('the largest environment, with a field in each variable → accepted', () => {
    const entry = (index: number): string => `A${index}=db-{{.Task.Slot}}`;
    validate({ env: Array.from({ length: environmentMax }, (_, index) => entry(index)) });
  });

  it('a costly hostname, which the leader expands for each task → refused sooner', () => {
    const text = '{{len (printf "%100000s" "")}}';
    validate({ env: [`A=${text}`] });
    assert.throws(() => validate({ hostname: text }), /more than 65536 bytes.*Hostname/);
  });

  it('a log tag with empty nested rounds → refused', () => {
    const tag = '{{$a := split (printf "%3000s" "") ""}}{{range $a}}{{range $a}}{{end}}{{end}}';
    const driver = Driver.create({ name: 'json-file', options: { tag } });
    assert.throws(() => logSettingsOf(driver), /log option tag: .* more than 20000 steps/);
  });
});
