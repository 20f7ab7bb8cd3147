/**
 * The entry point of the process that copies files out of or into one container with volumes of
 * plugins. Their file systems may block for ever, which must not happen to a thread of shoald.
 */
import { serveFileJob } from '#machine/containers/archive/file-job';

process.title = 'shoal-files';
// A normal exit would wait for a blocked thread.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
process.once('message', (job) => void serveFileJob(job, process));
