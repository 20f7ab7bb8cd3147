/** Tests that build on one another. */
import { type TestContext, test } from 'node:test';

/** Skips the steps after a failure, because each of them would only wait for its deadline. */
export function testSteps<T>(
  subject: T,
  steps: Readonly<Record<string, (subject: T, context: TestContext) => Promise<void>>>,
): void {
  let isBroken = false;
  for (const [title, step] of Object.entries(steps)) {
    test(title, async (context) => {
      if (isBroken) return context.skip('an earlier step has failed');
      isBroken = true;
      await step(subject, context);
      isBroken = false;
    });
  }
}
