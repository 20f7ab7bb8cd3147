import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeConfig } from './image-changes.ts';

const base = { Env: ['PATH=/bin', 'A=1'], Cmd: ['old'], WorkingDir: '/srv' };

test('changes: commands → words of JSON, or a line for the shell', () => {
  const cmd = (...changes: readonly string[]) => {
    const { Cmd, Entrypoint } = changeConfig(base, changes);
    return { Cmd, Entrypoint };
  };
  assert.deepEqual(cmd('CMD ["a", "b c"]').Cmd, ['a', 'b c']);
  assert.deepEqual(cmd('cmd a "b c"').Cmd, ['/bin/sh', '-c', 'a "b c"']);
  assert.deepEqual(cmd('ENTRYPOINT ["e"]'), { Entrypoint: ['e'], Cmd: null });
  assert.deepEqual(cmd('CMD ["c"]', 'ENTRYPOINT ["e"]'), { Entrypoint: ['e'], Cmd: ['c'] });
});

test('changes: settings → added to those of the container', () => {
  const changes = [
    ...['ENV A="2 3" B=$PATH:/x', 'ENV C some text', 'LABEL a=b', 'EXPOSE 80 53/udp', 'USER me'],
    ...['VOLUME /data', 'WORKDIR app', 'STOPSIGNAL SIGINT', 'ONBUILD RUN x', '# comment'],
    'HEALTHCHECK --interval=1m30s --retries=2 CMD test -e /x',
  ];
  assert.deepEqual(changeConfig(base, [changes.join('\n')]), {
    Cmd: ['old'],
    Env: ['PATH=/bin', 'A=2 3', 'B=/bin:/x', 'C=some text'],
    Labels: { a: 'b' },
    ExposedPorts: { '80/tcp': {}, '53/udp': {} },
    User: 'me',
    Volumes: { '/data': {} },
    WorkingDir: '/srv/app',
    StopSignal: 'SIGINT',
    OnBuild: ['RUN x'],
    Healthcheck: { Test: ['CMD-SHELL', 'test -e /x'], Interval: 90e9, Retries: 2 },
  });
});

test('changes: what is not a setting → refused', () => {
  assert.throws(
    () => changeConfig(base, ['RUN x']),
    /^ShoalError: run is not a valid change command/,
  );
  assert.throws(() => changeConfig(base, ['constructor x']), /not a valid change command/);
  assert.throws(() => changeConfig(base, ['ENV']), /ENV requires at least one argument/);
  assert.throws(() => changeConfig(base, ['EXPOSE web']), /EXPOSE web: invalid port web/);
});
