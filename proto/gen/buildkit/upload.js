// Generated from the .proto files by `npm run gen`. Do not edit.

import {  } from '#proto/codec/runtime';
import { BytesMessage, createBytesMessage, readBytesMessage, writeBytesMessage } from './filesync.js';

export const UploadService = {
  name: 'moby.upload.v1.Upload',
  methods: {
    pull: {
      path: '/moby.upload.v1.Upload/Pull',
      request: BytesMessage,
      response: BytesMessage,
      requestStream: true,
      responseStream: true,
      roles: [],
    },
  },
};
