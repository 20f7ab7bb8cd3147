/** How far the clocks of two machines may differ before users are told. */

/** A time that is less far in the future is shown as the present. */
export const clockSkewMsMax = 10_000;
