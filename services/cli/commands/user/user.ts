/** `shoal user`: who may use the API over the network, and with which role. */

import type { Command } from 'commander';
import type { Finding } from '#model/base/finding';
import type { UserJson, UserSpecJson } from '#services/shared/api-types/users';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { printObject } from '../../output/inspect.ts';
import { type Column, type ListOptions, printList } from '../../output/list.ts';
import { requireConsent } from '../../terminal/consent.ts';
import { changeEach } from '../each.ts';
import { addInspect } from '../inspect.ts';
import { warningOfStacks } from '../stack/followed.ts';
import type { IssueFlags, issue as issueNow } from './issue.ts';
import type { LoginFlags } from './login.ts';
import { type TrustFlags, trust, withProviderFlags } from './trust.ts';
import { type UpdateFlags, update, userPath } from './update.ts';

type List = readonly string[];

interface AddFlags extends IssueFlags {
  readonly role: string;
  readonly stack: List;
  readonly share: List;
}

const wideRuleHelp = 'Do not ask if the rule admits foreign pipelines';
const roleHelp = 'Role (viewer, operator, admin)';
const formatHelp = 'Print as "json" or through a template';

/** The libraries for certificates would slow the start of every other command. */
const issue: typeof issueNow = async (...args) => (await import('./issue.ts')).issue(...args);

function expiryText({ Certificates, Trust }: UserJson, nowMs: number): string {
  if (Trust !== undefined) return Trust.Suspended ? 'suspended' : 'never';
  const last = Certificates.map(({ ExpiresAt }) => ExpiresAt)
    .sort()
    .at(-1);
  if (last === undefined) return 'revoked';
  return Date.parse(last) < nowMs ? 'expired' : last.slice(0, last.indexOf('T'));
}

function trustText({ Trust }: UserJson): string {
  if (Trust === undefined) return '';
  const { Pipeline, Issuer, Claims, Excluded } = Trust;
  const except = Excluded.length > 0 ? ` (${Excluded.length} excluded)` : '';
  return `${Pipeline ? 'pipelines' : 'people'} of ${Issuer} with ${Claims.join(', ')}${except}`;
}

async function list(context: Context, flags: ListOptions): Promise<void> {
  const columns: Column<UserJson>[] = [
    { name: 'Name', cell: ({ Name }) => Name },
    { name: 'Role', cell: ({ Role }) => Role },
    { name: 'Stacks', cell: ({ Stacks }) => Stacks.join(', ') || '*' },
    { name: 'Shared', cell: ({ Shared }) => Shared.join(', ') },
    { name: 'Expires', cell: (user) => expiryText(user, context.nowMs()) },
  ];
  const users = await context.client().get<UserJson[]>('/shoal/v1/users');
  if (flags.format?.includes('.Trusts') || users.some(({ Trust }) => Trust)) {
    columns.push({ name: 'Trusts', cell: trustText });
  }
  printList(context, users, columns, ({ Name }) => Name, flags);
}

async function remove(context: Context, name: string): Promise<void> {
  const [, rule, person] = /^(?:user:)?([\w.-]+)\/(.+)/.exec(name) ?? [];
  if (person !== undefined) {
    throw new Error(`${name} is a login: run "shoal user update ${rule} --exclude-add ${person}"`);
  }
  await warningOfStacks(context, name, () => context.client().delete(userPath(name)));
}

async function whoami(context: Context, format: string | undefined): Promise<void> {
  const user = await context.client().get<UserSpecJson>('/shoal/v1/whoami');
  const stacks = user.Stacks.join(', ') || 'the whole swarm';
  if (format === undefined) context.print(`${user.Name} (${user.Role} of ${stacks})\n`);
  else printObject(context, user, format);
}

async function rotate(context: Context, flags: { force?: boolean; yes?: boolean }): Promise<void> {
  const Text = "this locks out all users until they are renewed on a manager's unix socket";
  const finding: Finding = { Kind: 'all-users', Name: '', Text, Remedy: '', Harm: 'value' };
  await requireConsent(context, { yes: flags.yes || flags.force }, [finding]);
  await context.client().post('/shoal/v1/users/rotate-ca');
  context.note('All certificates are revoked. Issue new ones with "shoal user renew".\n');
}

function withIssueFlags(command: ShoalCommand): ShoalCommand {
  return command
    .argument('<name>')
    .option('--expiry <duration>', 'Validity of the certificate (default 365d)')
    .option('--address <string>', 'HOST[:PORT] for the context (default: this manager)')
    .option('--context-name <string>', "Name of the context (default: the user's)")
    .option('-o, --output <file>', 'Write the context to a file for "context import"')
    .option('--p12 <file>', 'Also write the certificate for a browser');
}

function addCertificateCommands(user: ShoalCommand, context: Context): void {
  withIssueFlags(user.command('add'))
    .alias('create')
    .description('Add a user, with a certificate and a Docker context')
    .requiredOption('--role <string>', roleHelp)
    .listOption('--stack <list>', 'Limit the role to a stack, or to those that begin alike (pr-*)')
    .listOption('--share <list>', 'Allow the use of another object, as KIND:NAME')
    .examples(
      'shoal user add ana --role admin',
      'shoal user add ci --role operator --stack shop --share network:proxy -o ci.tar',
      "shoal user add previews --role operator --stack 'pr-*' --share copy-of:shop",
    )
    .action((name: string, flags: AddFlags) => {
      const fields = { Name: name, Role: flags.role, Stacks: flags.stack, Shared: flags.share };
      const call = { path: '/shoal/v1/users/create', fields };
      return warningOfStacks(context, name, () => issue(context, name, flags, call), flags.stack);
    });
  withIssueFlags(user.command('renew'))
    .description('Issue a new certificate and revoke the old ones')
    .option('--keep-old', 'Leave the old certificates valid until they expire')
    .examples('shoal user renew ci --keep-old -o ci.tar')
    .action((name: string, flags: IssueFlags & { readonly keepOld?: boolean }) =>
      issue(context, name, flags, {
        path: `${userPath(name)}/renew`,
        fields: { KeepOld: flags.keepOld },
      }),
    );
  user
    .command('rotate-ca')
    .description("Replace the users' authority and revoke all certificates")
    .option('-y, --yes', 'Go ahead without asking')
    .option('-f, --force', 'The same as --yes')
    .examples('shoal user rotate-ca')
    .action((flags) => rotate(context, flags));
}

function addLoginCommands(user: ShoalCommand, context: Context): void {
  const rule = user
    .command('trust')
    .description('Add a rule that gives a role to logins with OpenID Connect')
    .argument('<name>')
    .requiredOption('--issuer <url>', 'Issuer of the ID tokens')
    .requiredOption('--client-id <string>', "Client id at the issuer, or a pipeline's audience")
    .listOption('--claim <list>', 'Require a claim, as NAME=VALUE')
    .listOption('--exclude <list>', 'Refuse a subject or email address')
    .option('--pipeline', 'Accept tokens of pipelines instead of people')
    .requiredOption('--role <string>', roleHelp)
    .listOption('--stack <list>', 'Limit the role to a stack')
    .listOption('--share <list>', 'Allow the use of another object, as KIND:NAME')
    .option('-y, --yes', wideRuleHelp);
  withProviderFlags(rule)
    .examples(
      'shoal user trust staff --issuer https://id.example.com --client-id shoal \\',
      '  --claim groups=ops --role admin',
    )
    .action((name: string, flags: TrustFlags) =>
      warningOfStacks(context, name, () => trust(context, name, flags), flags.stack),
    );
  user
    .command('login')
    .description('Log in with OpenID Connect, and save a Docker context')
    .argument('<context>')
    .option('--address <string>', 'HOST[:PORT] of a manager (default: as last time)')
    .option('--ca-hash <string>', 'Hash that "user trust" has printed')
    .option('--token-stdin', "Read a pipeline's ID token instead of using a browser")
    .option('--rule <string>', 'Rule to use (default: the strongest that matches)')
    .option('--issuer <url>', 'Issuer to use, if the swarm has several')
    .option('--client-id <string>', 'Client id to use, if the issuer has several')
    .option('--no-open', 'Only print the link')
    .examples(
      'shoal user login prod --address m1.example.com --ca-hash "$HASH"',
      'shoal user login prod',
    )
    .action(async (name: string, flags: LoginFlags) =>
      (await import('./login.ts')).login(context, name, flags),
    );
}

export function userCommand(context: Context): Command {
  const user = new ShoalCommand('user').description('Manage access over the network');
  addCertificateCommands(user, context);
  addLoginCommands(user, context);
  user
    .command('ls')
    .alias('list')
    .description('List users and rules')
    .option('-q, --quiet', 'Print only names')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal user ls')
    .action((flags: ListOptions) => list(context, flags));
  addInspect(user, context, (name) => context.client().get(userPath(name)))
    .description('Show the details of users and rules')
    .argument('<name...>')
    .examples('shoal user inspect ci');
  const change = user
    .command('update')
    .description('Change the rights of a user or rule')
    .argument('<name>')
    .option('--role <string>', roleHelp)
    .listOption('--stack-add <list>', 'Add a stack to those that limit the role')
    .listOption('--stack-rm <list>', 'Remove a stack')
    .option('--all-stacks', 'Apply the role to the whole swarm')
    .listOption('--share-add <list>', 'Allow the use of another object, as KIND:NAME')
    .listOption('--share-rm <list>', 'Remove a shared object')
    .listOption('--claim-add <list>', 'Require another claim, which ends all logins')
    .listOption('--claim-rm <list>', 'Remove a claim from a rule')
    .listOption('--exclude-add <list>', 'Refuse a subject or email address')
    .listOption('--exclude-rm <list>', 'Lift an exclusion, for new logins only')
    .option('-y, --yes', wideRuleHelp);
  withProviderFlags(change)
    .examples('shoal user update ci --stack-add blog', 'shoal user update ops --exclude-add 1042')
    .action((name: string, flags: UpdateFlags) =>
      warningOfStacks(context, name, () => update(context, name, flags), flags.stackAdd),
    );
  user
    .command('rm')
    .alias('remove')
    .description('Remove users or rules, and end their connections')
    .argument('<name...>')
    .examples('shoal user rm ci')
    .action((names: List) => changeEach(context, names, (name) => remove(context, name)));
  user
    .command('whoami')
    .description('Show your own name and role')
    .option('-f, --format <string>', formatHelp)
    .examples('shoal user whoami')
    .action(({ format }) => whoami(context, format));
  return user;
}
