/** The prefix of every key that the app writes by itself, so that it never replaces a key of the user. */
export const APP_PREFIX = 'quorumlab:';
