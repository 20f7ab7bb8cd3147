// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';
import type { BytesMessage } from './filesync.js';

export declare const UploadService: {
  readonly name: 'moby.upload.v1.Upload';
  readonly methods: {
    readonly pull: Method<BytesMessage, BytesMessage, true, true>;
  };
};
