/**
 * The library for the age format. No other module imports it: the build bundles this module with
 * its imports into one file, in which `node-chacha.ts` replaces the library's cipher.
 */
export { Decrypter, Encrypter, identityToRecipient, type Stanza } from "age-encryption";
