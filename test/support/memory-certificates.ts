import type { CertificateFiles } from "../../src/operator/cluster-certificates/inspect.ts";
import type { KeyPair } from "../../src/operator/cluster-certificates/issue.ts";
import type {
  CertificateStore,
  IssuedCertificate,
  StoredCertificates,
} from "../../src/operator/cluster-certificates/certificate-store.ts";

/** Certificates of one cluster, in memory. */
export class MemoryCertificates implements CertificateStore {
  readonly userSecrets: Map<string, Readonly<Record<string, string>>> = new Map();
  readonly own: Map<string, CertificateFiles> = new Map();
  files: StoredCertificates | null = null;
  authority: KeyPair | null = null;
  issuedNames = "";
  issued: IssuedCertificate = { kind: "pending", why: "nothing was issued yet" };

  read(): Promise<StoredCertificates | null> {
    return Promise.resolve(this.files);
  }

  write(_cluster: unknown, files: StoredCertificates): Promise<void> {
    this.files = files;
    return Promise.resolve();
  }

  readCa(): Promise<KeyPair | null> {
    return Promise.resolve(this.authority);
  }

  writeCa(_cluster: unknown, authority: KeyPair): Promise<void> {
    this.authority = authority;
    return Promise.resolve();
  }

  readOwn(_cluster: unknown, name: string): Promise<CertificateFiles | null> {
    return Promise.resolve(this.own.get(name) ?? null);
  }

  writeOwn(
    _cluster: unknown,
    { name, files }: { readonly name: string; readonly files: CertificateFiles },
  ): Promise<void> {
    this.own.set(name, files);
    return Promise.resolve();
  }

  readIssuedNames(): Promise<string> {
    return Promise.resolve(this.issuedNames);
  }

  writeIssuedNames(_cluster: unknown, text: string): Promise<void> {
    this.issuedNames = text;
    return Promise.resolve();
  }

  readIssued(): Promise<IssuedCertificate> {
    return Promise.resolve(this.issued);
  }

  readUserSecret(
    _cluster: unknown,
    name: string,
  ): Promise<Readonly<Record<string, string>> | null> {
    return Promise.resolve(this.userSecrets.get(name) ?? null);
  }
}
