/** Tools that manage a swarm through Docker's API. Each forms its own swarm of the same two hosts. */
import { after, before, describe } from 'node:test';
import { bareLab as lab } from '../support/bare-lab.ts';
import { registryFlags } from '../support/lab.ts';
import { ansible, skipWithoutAnsible } from './ansible.ts';
import { scripts } from './scripts.ts';
import { pushImages } from './support.ts';
import { skipWithoutOpenTofu, terraform } from './terraform.ts';

describe('tools for Docker Swarm', () => {
  before(async () => {
    lab.environment.SHOALD_ARGS = registryFlags;
    await lab.up('--managers', '1', '--workers', '1', '--bare');
    await pushImages();
  });
  after(() => lab.down());

  describe('Terraform', { skip: skipWithoutOpenTofu }, terraform);
  describe('Ansible', { skip: skipWithoutAnsible }, ansible);
  describe('scripts with the docker client', scripts);
});
