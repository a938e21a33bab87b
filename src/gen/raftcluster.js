// Generated from src/operator/crd/raftcluster.yaml by scripts/gen-definition.mjs: change that and run npm run gen.
export const API_GROUP = "raft.crabmq.io";
export const API_VERSION = "v1alpha1";
export const KIND = "RaftCluster";
export const PLURAL = "raftclusters";
export const RESOURCE_SCHEMA = {
 "type": "object",
 "required": [
  "spec"
 ],
 "rules": [
  {
   "rule": "self.metadata.name.size() <= 40",
   "message": "metadata.name must have at most 40 characters: names of pods and labels are made from it",
   "when": "always"
  },
  {
   "rule": "self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",
   "message": "metadata.name must start with a letter and hold only lower-case letters, digits and inner dashes (RFC 1035): names of Services are made from it",
   "when": "always"
  }
 ],
 "properties": {
  "metadata": {
   "type": "object",
   "required": [
    "name"
   ],
   "properties": {
    "name": {
     "type": "string"
    },
    "namespace": {
     "type": "string",
     "default": "default",
     "rules": [
      {
       "rule": "self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$')",
       "message": "metadata.namespace must hold at most 63 lower-case letters, digits and inner dashes",
       "when": "always"
      }
     ]
    },
    "labels": {
     "type": "object",
     "rules": [
      {
       "rule": "self.all(key, (key.size() <= 317 && key.indexOf('/') <= 253 && key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')))",
       "message": "must have keys of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted",
       "when": "always"
      },
      {
       "rule": "self.all(key, (self[key].size() <= 63 && self[key].matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))",
       "message": "must have values of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends",
       "when": "always"
      }
     ],
     "additionalProperties": {
      "type": "string"
     }
    },
    "annotations": {
     "type": "object",
     "rules": [
      {
       "rule": "self.all(key, (key.lowerAscii().size() <= 317 && key.lowerAscii().indexOf('/') <= 253 && key.lowerAscii().matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')))",
       "message": "must have keys of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted",
       "when": "always"
      },
      {
       "rule": "self.map(key, bytes(key).size() + bytes(self[key]).size()).sum() <= 262144",
       "message": "must have at most 262144 bytes in all",
       "when": "always"
      }
     ],
     "additionalProperties": {
      "type": "string"
     }
    }
   }
  },
  "spec": {
   "type": "object",
   "rules": [
    {
     "rule": "!has(self.tls) || !has(self.tls.client) || !has(self.tls.client.certificates) || self.tls.client.certificates == 'None' || has(self.tls.client.authoritySecretName) || has(self.auth)",
     "message": "spec.tls.client.certificates needs spec.tls.client.authoritySecretName, the CAs that sign the certificates of clients, or spec.auth, which creates one",
     "when": "always"
    },
    {
     "rule": "!has(self.bootstrap) || !has(self.bootstrap.ifBackupsExist) || self.bootstrap.ifBackupsExist != 'Restore' || has(self.backup)",
     "message": "spec.bootstrap.ifBackupsExist is Restore, which needs spec.backup, because the backups are looked for in its destination",
     "when": "always"
    }
   ],
   "properties": {
    "replicas": {
     "type": "integer",
     "format": "int32",
     "default": 3,
     "rules": [
      {
       "rule": "self >= 0 && self <= 9",
       "message": "spec.replicas must be from 1 to 9, or 0 to suspend the cluster",
       "when": "always"
      }
     ]
    },
    "image": {
     "type": "string",
     "maxLength": 512,
     "rules": [
      {
       "rule": "self.matches('^[^\\\\s]+$')",
       "message": "spec.image must be an image reference without white space; leave it out for the operator's default",
       "when": "always"
      }
     ]
    },
    "rollout": {
     "type": "object",
     "properties": {
      "canarySeconds": {
       "type": "integer",
       "format": "int32",
       "minimum": 0,
       "maximum": 3600
      }
     }
    },
    "maxFormatVersion": {
     "type": "integer",
     "format": "int32",
     "minimum": 1,
     "maximum": 1000
    },
    "maxRulesVersion": {
     "type": "integer",
     "format": "int32",
     "minimum": 1,
     "maximum": 999999999
    },
    "imagePullPolicy": {
     "type": "string",
     "enum": [
      "Always",
      "IfNotPresent",
      "Never"
     ],
     "default": "IfNotPresent"
    },
    "imagePullSecrets": {
     "type": "array",
     "maxItems": 16,
     "keys": [
      "name"
     ],
     "items": {
      "type": "object",
      "required": [
       "name"
      ],
      "properties": {
       "name": {
        "type": "string",
        "minLength": 1,
        "maxLength": 253
       }
      }
     }
    },
    "storage": {
     "type": "object",
     "default": {
      "size": "10Gi",
      "retentionPolicy": {
       "whenDeleted": "Retain",
       "whenScaled": "Delete"
      }
     },
     "rules": [
      {
       "rule": "!has(self.growUpTo) || !isQuantity(self.growUpTo) || !isQuantity(self.size) || !quantity(self.growUpTo).isLessThan(quantity(self.size))",
       "message": "spec.storage.growUpTo must be at least spec.storage.size",
       "when": "always"
      },
      {
       "rule": "!has(self.growUpTo) || !has(self.resizePolicy) || self.resizePolicy != 'Replace'",
       "message": "spec.storage.growUpTo needs volumes that can be expanded: remove it, or remove resizePolicy Replace",
       "when": "always"
      }
     ],
     "properties": {
      "size": {
       "type": "string",
       "maxLength": 32,
       "default": "10Gi",
       "rules": [
        {
         "rule": "isQuantity(self) && quantity(self).isGreaterThan(quantity('0'))",
         "message": "spec.storage.size must be a positive quantity, such as 10Gi",
         "when": "always"
        }
       ]
      },
      "growUpTo": {
       "type": "string",
       "maxLength": 32,
       "rules": [
        {
         "rule": "isQuantity(self) && quantity(self).isGreaterThan(quantity('0'))",
         "message": "spec.storage.growUpTo must be a positive quantity, such as 100Gi",
         "when": "always"
        }
       ]
      },
      "resizePolicy": {
       "type": "string",
       "enum": [
        "Expand",
        "Replace"
       ]
      },
      "storageClassName": {
       "type": "string",
       "minLength": 1,
       "maxLength": 253,
       "rules": [
        {
         "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || (self.size() <= 253 && self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))",
         "message": "must be a DNS name: lower-case letters, digits, '-' and '.', with a letter or digit at both ends",
         "when": "always"
        }
       ]
      },
      "retentionPolicy": {
       "type": "object",
       "default": {},
       "properties": {
        "whenDeleted": {
         "type": "string",
         "enum": [
          "Retain",
          "Delete"
         ],
         "default": "Retain"
        },
        "whenScaled": {
         "type": "string",
         "enum": [
          "Retain",
          "Delete"
         ],
         "default": "Delete"
        }
       }
      }
     }
    },
    "resources": {
     "type": "object",
     "default": {
      "requests": {
       "cpu": "100m",
       "memory": "256Mi"
      },
      "limits": {
       "memory": "1Gi"
      }
     },
     "rules": [
      {
       "rule": "!has(self.limits) || !('memory' in self.limits) || quantity(string(self.limits['memory'])).compareTo(quantity('256Mi')) >= 0",
       "message": "spec.resources.limits.memory must be at least 256Mi",
       "when": "always"
      },
      {
       "rule": "!has(self.limits) || !has(self.requests) || self.requests.all(name, !(name in self.limits) || quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) <= 0)",
       "message": "spec.resources.requests must not be above spec.resources.limits",
       "when": "always"
      },
      {
       "rule": "!has(self.requests) || self.requests.all(name, !(((name.contains('/') && !name.contains('kubernetes.io/'))) || name.startsWith('hugepages-')) || (has(self.limits) && name in self.limits && quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) == 0))",
       "message": "spec.resources.requests must have what spec.resources.limits has, of huge pages and of a vendor's resources",
       "when": "always"
      },
      {
       "rule": "!(((has(self.requests) && self.requests.exists(name, name.startsWith('hugepages-')))) || ((has(self.limits) && self.limits.exists(name, name.startsWith('hugepages-'))))) || ((has(self.requests) && self.requests.exists(name, name.startsWith('cpu')))) || ((has(self.requests) && self.requests.exists(name, name.startsWith('memory')))) || ((has(self.limits) && self.limits.exists(name, name.startsWith('cpu')))) || ((has(self.limits) && self.limits.exists(name, name.startsWith('memory'))))",
       "message": "spec.resources must have cpu or memory where it has huge pages",
       "when": "always"
      }
     ],
     "properties": {
      "requests": {
       "type": "object",
       "maxProperties": 8,
       "rules": [
        {
         "rule": "self.all(name, ((type(self[name]) == int || type(self[name]) == double || type(self[name]) == string)) && isQuantity(string(self[name])) && quantity(string(self[name])).compareTo(quantity('0')) >= 0)",
         "message": "must have quantities of at least 0, such as 100m, 0.5 or 256Mi",
         "when": "always"
        },
        {
         "rule": "self.all(name, (name in ['cpu', 'memory', 'ephemeral-storage'] || (name.startsWith('hugepages-') && isQuantity(name.substring(10)) && quantity(name.substring(10)).isGreaterThan(quantity('0'))) || (name.contains('/') && (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && !(((name.contains('/') && !name.contains('kubernetes.io/'))) && name.startsWith('requests.')))))",
         "message": "must have no such resource: cpu, memory, ephemeral-storage, hugepages-SIZE and a vendor's, such as example.com/device, are known",
         "when": "always"
        },
        {
         "rule": "self.all(name, !((name.contains('/') && !name.contains('kubernetes.io/'))) || quantity(string(self[name])).isInteger())",
         "message": "must have a whole number of a vendor's resource",
         "when": "always"
        },
        {
         "rule": "self.all(name, !name.startsWith('hugepages-') || !isQuantity(name.substring(10)) || quantity(string(self[name])).isInteger() && quantity(string(self[name])).asInteger() % quantity(name.substring(10)).asInteger() == 0)",
         "message": "must have a whole number of huge pages",
         "when": "always"
        }
       ],
       "additionalProperties": {
        "type": "quantity",
        "maxLength": 32
       }
      },
      "limits": {
       "type": "object",
       "maxProperties": 8,
       "rules": [
        {
         "rule": "self.all(name, ((type(self[name]) == int || type(self[name]) == double || type(self[name]) == string)) && isQuantity(string(self[name])) && quantity(string(self[name])).compareTo(quantity('0')) >= 0)",
         "message": "must have quantities of at least 0, such as 100m, 0.5 or 256Mi",
         "when": "always"
        },
        {
         "rule": "self.all(name, (name in ['cpu', 'memory', 'ephemeral-storage'] || (name.startsWith('hugepages-') && isQuantity(name.substring(10)) && quantity(name.substring(10)).isGreaterThan(quantity('0'))) || (name.contains('/') && (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && !(((name.contains('/') && !name.contains('kubernetes.io/'))) && name.startsWith('requests.')))))",
         "message": "must have no such resource: cpu, memory, ephemeral-storage, hugepages-SIZE and a vendor's, such as example.com/device, are known",
         "when": "always"
        },
        {
         "rule": "self.all(name, !((name.contains('/') && !name.contains('kubernetes.io/'))) || quantity(string(self[name])).isInteger())",
         "message": "must have a whole number of a vendor's resource",
         "when": "always"
        },
        {
         "rule": "self.all(name, !name.startsWith('hugepages-') || !isQuantity(name.substring(10)) || quantity(string(self[name])).isInteger() && quantity(string(self[name])).asInteger() % quantity(name.substring(10)).asInteger() == 0)",
         "message": "must have a whole number of huge pages",
         "when": "always"
        }
       ],
       "additionalProperties": {
        "type": "quantity",
        "maxLength": 32
       }
      }
     }
    },
    "podTemplate": {
     "type": "object",
     "properties": {
      "metadata": {
       "type": "object",
       "properties": {
        "labels": {
         "type": "object",
         "maxProperties": 32,
         "rules": [
          {
           "rule": "self.all(key, !key.startsWith('raft.crabmq.io/'))",
           "message": "must have no such key: keys under raft.crabmq.io/ are the operator's own",
           "when": "always"
          },
          {
           "rule": "self.all(key, key.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))",
           "message": "must have no such key: a key must be a name of at most 63 letters, digits, '-', '_' and '.', with a DNS prefix and '/' before it if wanted",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(key, !key.contains('/') || (key.substring(0, key.indexOf('/')).size() <= 253 && key.substring(0, key.indexOf('/')).matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')))",
           "message": "must have no such key: what is before '/' must be a DNS name, of lower-case letters, digits, '-' and '.'",
           "when": "always"
          }
         ],
         "additionalProperties": {
          "type": "string",
          "maxLength": 63,
          "pattern": "^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$",
          "what": "a label value, at most 63 letters, digits, '-', '_' and '.' with a letter or digit at both ends"
         }
        },
        "annotations": {
         "type": "object",
         "maxProperties": 32,
         "rules": [
          {
           "rule": "self.all(key, !key.startsWith('raft.crabmq.io/'))",
           "message": "must have no such key: keys under raft.crabmq.io/ are the operator's own",
           "when": "always"
          },
          {
           "rule": "self.all(key, key.matches('^([A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))",
           "message": "must have no such key: a key must be a name of at most 63 letters, digits, '-', '_' and '.', with a DNS prefix and '/' before it if wanted",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(key, !key.contains('/') || (key.substring(0, key.indexOf('/')).lowerAscii().size() <= 253 && key.substring(0, key.indexOf('/')).lowerAscii().matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')))",
           "message": "must have no such key: what is before '/' must be a DNS name, of lower-case letters, digits, '-' and '.'",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.map(key, bytes(key).size() + bytes(self[key]).size()).sum() <= 262000",
           "message": "must have at most 262000 bytes in all",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || !('kubernetes.io/config.mirror' in self)",
           "message": "must have no kubernetes.io/config.mirror: a kubelet sets it",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || !('controller.kubernetes.io/pod-deletion-cost' in self) || self['controller.kubernetes.io/pod-deletion-cost'].matches('^(0|-?[0-9]{1,9}|-?[12][0-9]{9})$')",
           "message": "must have a whole number as controller.kubernetes.io/pod-deletion-cost",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(key, !key.startsWith('container.apparmor.security.beta.kubernetes.io/') || (key.endsWith('/node') && self[key].matches('^(|unconfined|runtime/default|localhost/.*)$')))",
           "message": "must name, under container.apparmor.security.beta.kubernetes.io/, the container node and runtime/default, unconfined or localhost/PROFILE",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(key, key != 'seccomp.security.alpha.kubernetes.io/pod' || self[key] in ['runtime/default', 'docker/default'])",
           "message": "must have runtime/default as seccomp.security.alpha.kubernetes.io/pod, as the pods have",
           "when": "always"
          }
         ],
         "additionalProperties": {
          "type": "string",
          "maxLength": 8192
         }
        }
       }
      },
      "spec": {
       "type": "object",
       "properties": {
        "nodeSelector": {
         "type": "object",
         "maxProperties": 32,
         "rules": [
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(key, (key.size() <= 317 && key.indexOf('/') <= 253 && key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')))",
           "message": "must have keys of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(key, (self[key].size() <= 63 && self[key].matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))",
           "message": "must have values of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends",
           "when": "always"
          }
         ],
         "additionalProperties": {
          "type": "string",
          "maxLength": 63
         }
        },
        "priorityClassName": {
         "type": "string",
         "minLength": 1,
         "maxLength": 253,
         "rules": [
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || (self.size() <= 253 && self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))",
           "message": "must be a DNS name: lower-case letters, digits, '-' and '.', with a letter or digit at both ends",
           "when": "always"
          }
         ]
        },
        "securityContext": {
         "type": "object",
         "properties": {
          "runAsUser": {
           "type": "integer",
           "format": "int64",
           "minimum": 1,
           "maximum": 2147483647
          },
          "runAsGroup": {
           "type": "integer",
           "format": "int64",
           "minimum": 0,
           "maximum": 2147483647
          },
          "fsGroup": {
           "type": "integer",
           "format": "int64",
           "minimum": 0,
           "maximum": 2147483647
          }
         }
        },
        "tolerations": {
         "type": "array",
         "maxItems": 32,
         "rules": [
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(t, !has(t.key) || t.key == '' || (t.key.size() <= 317 && t.key.indexOf('/') <= 253 && t.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')))",
           "message": "must have a key of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(t, (has(t.key) && t.key != '') || (has(t.operator) && t.operator == 'Exists'))",
           "message": "must have the operator Exists where no key is set",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(t, !has(t.tolerationSeconds) || (has(t.effect) && t.effect == 'NoExecute'))",
           "message": "must have the effect NoExecute where tolerationSeconds is set",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(t, !has(t.operator) || t.operator != 'Exists' || !has(t.value) || t.value == '')",
           "message": "must have no value where the operator is Exists",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(t, !has(t.value) || (has(t.operator) && t.operator == 'Exists') || (t.value.size() <= 63 && t.value.matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))",
           "message": "must have a value of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends",
           "when": "always"
          }
         ],
         "items": {
          "type": "object",
          "properties": {
           "key": {
            "type": "string",
            "maxLength": 316
           },
           "operator": {
            "type": "string",
            "enum": [
             "Exists",
             "Equal",
             ""
            ]
           },
           "value": {
            "type": "string",
            "maxLength": 63
           },
           "effect": {
            "type": "string",
            "enum": [
             "NoSchedule",
             "PreferNoSchedule",
             "NoExecute",
             ""
            ]
           },
           "tolerationSeconds": {
            "type": "integer",
            "format": "int64"
           }
          }
         }
        },
        "topologySpreadConstraints": {
         "type": "array",
         "maxItems": 8,
         "rules": [
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(c, self.exists_one(d, c.topologyKey == d.topologyKey && c.whenUnsatisfiable == d.whenUnsatisfiable))",
           "message": "must have no two constraints with one topologyKey and one whenUnsatisfiable",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(c, !has(c.minDomains) || c.whenUnsatisfiable == 'DoNotSchedule')",
           "message": "must have whenUnsatisfiable DoNotSchedule where minDomains is set",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(c, !has(c.matchLabelKeys) || has(c.labelSelector) || c.matchLabelKeys.all(key, key != 'raft.crabmq.io/cluster'))",
           "message": "must have a labelSelector where matchLabelKeys has raft.crabmq.io/cluster, because the default selector uses that label",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(c, !has(c.matchLabelKeys) || c.matchLabelKeys.all(key, (key.size() <= 317 && key.indexOf('/') <= 253 && key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))))",
           "message": "must have matchLabelKeys of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(c, !has(c.matchLabelKeys) || !has(c.labelSelector) || c.matchLabelKeys.all(key, !(has(c.labelSelector.matchLabels) && key in c.labelSelector.matchLabels) && !(has(c.labelSelector.matchExpressions) && c.labelSelector.matchExpressions.exists(e, e.key == key))))",
           "message": "must have no key in both matchLabelKeys and labelSelector",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(c, !has(c.labelSelector) || ((!has(c.labelSelector.matchLabels) || c.labelSelector.matchLabels.all(name, (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (c.labelSelector.matchLabels[name].size() <= 63 && c.labelSelector.matchLabels[name].matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))) && (!has(c.labelSelector.matchExpressions) || c.labelSelector.matchExpressions.all(e, (e.key.size() <= 317 && e.key.indexOf('/') <= 253 && e.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(e.values) || e.values.all(v, (v.size() <= 63 && v.matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$'))))))))",
           "message": "must select by keys and values that labels can have: letters, digits, '-', '_' and '.', at most 63, with a letter or digit at both ends",
           "when": "always"
          },
          {
           "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(c, !has(c.labelSelector) || (!has(c.labelSelector.matchExpressions) || c.labelSelector.matchExpressions.all(e, (e.operator in ['In', 'NotIn']) == ((has(e.values) && e.values.size() > 0)))))",
           "message": "must have values with the operators In and NotIn, and none with Exists and DoesNotExist",
           "when": "always"
          }
         ],
         "items": {
          "type": "object",
          "required": [
           "maxSkew",
           "topologyKey",
           "whenUnsatisfiable"
          ],
          "properties": {
           "maxSkew": {
            "type": "integer",
            "format": "int32",
            "minimum": 1
           },
           "topologyKey": {
            "type": "string",
            "minLength": 1,
            "maxLength": 316
           },
           "whenUnsatisfiable": {
            "type": "string",
            "enum": [
             "DoNotSchedule",
             "ScheduleAnyway"
            ]
           },
           "minDomains": {
            "type": "integer",
            "format": "int32",
            "minimum": 1
           },
           "nodeAffinityPolicy": {
            "type": "string",
            "enum": [
             "Honor",
             "Ignore"
            ]
           },
           "nodeTaintsPolicy": {
            "type": "string",
            "enum": [
             "Honor",
             "Ignore"
            ]
           },
           "matchLabelKeys": {
            "type": "array",
            "maxItems": 8,
            "items": {
             "type": "string",
             "maxLength": 317
            }
           },
           "labelSelector": {
            "type": "object",
            "properties": {
             "matchLabels": {
              "type": "object",
              "maxProperties": 32,
              "additionalProperties": {
               "type": "string",
               "maxLength": 63
              }
             },
             "matchExpressions": {
              "type": "array",
              "maxItems": 16,
              "items": {
               "type": "object",
               "required": [
                "key",
                "operator"
               ],
               "properties": {
                "key": {
                 "type": "string",
                 "maxLength": 317
                },
                "operator": {
                 "type": "string",
                 "enum": [
                  "In",
                  "NotIn",
                  "Exists",
                  "DoesNotExist"
                 ]
                },
                "values": {
                 "type": "array",
                 "maxItems": 64,
                 "items": {
                  "type": "string",
                  "maxLength": 63
                 }
                }
               }
              }
             }
            }
           }
          }
         }
        },
        "affinity": {
         "type": "object",
         "properties": {
          "nodeAffinity": {
           "type": "object",
           "properties": {
            "requiredDuringSchedulingIgnoredDuringExecution": {
             "type": "object",
             "required": [
              "nodeSelectorTerms"
             ],
             "rules": [
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.nodeSelectorTerms.size() > 0",
               "message": "must have at least one term in nodeSelectorTerms",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.nodeSelectorTerms.all(t, (!has(t.matchExpressions) || t.matchExpressions.all(e, (e.key.size() <= 317 && e.key.indexOf('/') <= 253 && e.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')))))",
               "message": "must have keys of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.nodeSelectorTerms.all(t, (!has(t.matchExpressions) || t.matchExpressions.all(e, e.operator in ['In', 'NotIn'] ? ((has(e.values) && e.values.size() > 0)) : e.operator in ['Gt', 'Lt'] ? has(e.values) && e.values.size() == 1 : !((has(e.values) && e.values.size() > 0)))))",
               "message": "must have values with In and NotIn, one with Gt and Lt, and none with Exists and DoesNotExist",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.nodeSelectorTerms.all(t, !has(t.matchExpressions) || t.matchExpressions.all(e, !has(e.values) || e.values.all(v, (v.size() <= 63 && v.matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))))",
               "message": "must have values of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.nodeSelectorTerms.all(t, (!has(t.matchFields) || t.matchFields.all(f, f.key == 'metadata.name' && f.operator in ['In', 'NotIn'] && has(f.values) && f.values.size() == 1 && (f.values[0].size() <= 253 && f.values[0].matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')))))",
               "message": "must have, in matchFields, the key metadata.name, the operator In or NotIn, and the name of one Kubernetes node",
               "when": "always"
              }
             ],
             "properties": {
              "nodeSelectorTerms": {
               "type": "array",
               "maxItems": 16,
               "items": {
                "type": "object",
                "properties": {
                 "matchExpressions": {
                  "type": "array",
                  "maxItems": 16,
                  "items": {
                   "type": "object",
                   "required": [
                    "key",
                    "operator"
                   ],
                   "properties": {
                    "key": {
                     "type": "string",
                     "maxLength": 317
                    },
                    "operator": {
                     "type": "string",
                     "enum": [
                      "In",
                      "NotIn",
                      "Exists",
                      "DoesNotExist",
                      "Gt",
                      "Lt"
                     ]
                    },
                    "values": {
                     "type": "array",
                     "maxItems": 128,
                     "items": {
                      "type": "string",
                      "maxLength": 100
                     }
                    }
                   }
                  }
                 },
                 "matchFields": {
                  "type": "array",
                  "maxItems": 16,
                  "items": {
                   "type": "object",
                   "required": [
                    "key",
                    "operator"
                   ],
                   "properties": {
                    "key": {
                     "type": "string",
                     "maxLength": 317
                    },
                    "operator": {
                     "type": "string",
                     "enum": [
                      "In",
                      "NotIn",
                      "Exists",
                      "DoesNotExist",
                      "Gt",
                      "Lt"
                     ]
                    },
                    "values": {
                     "type": "array",
                     "maxItems": 128,
                     "items": {
                      "type": "string",
                      "maxLength": 253
                     }
                    }
                   }
                  }
                 }
                }
               }
              }
             }
            },
            "preferredDuringSchedulingIgnoredDuringExecution": {
             "type": "array",
             "maxItems": 16,
             "rules": [
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(p, (!has(p.preference.matchExpressions) || p.preference.matchExpressions.all(e, (e.key.size() <= 317 && e.key.indexOf('/') <= 253 && e.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')))))",
               "message": "must have keys of at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends, and a DNS name and '/' before it if wanted",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(p, (!has(p.preference.matchExpressions) || p.preference.matchExpressions.all(e, e.operator in ['In', 'NotIn'] ? ((has(e.values) && e.values.size() > 0)) : e.operator in ['Gt', 'Lt'] ? has(e.values) && e.values.size() == 1 : !((has(e.values) && e.values.size() > 0)))))",
               "message": "must have values with In and NotIn, one with Gt and Lt, and none with Exists and DoesNotExist",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(p, (!has(p.preference.matchFields) || p.preference.matchFields.all(f, f.key == 'metadata.name' && f.operator in ['In', 'NotIn'] && has(f.values) && f.values.size() == 1 && (f.values[0].size() <= 253 && f.values[0].matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')))))",
               "message": "must have, in matchFields, the key metadata.name, the operator In or NotIn, and the name of one Kubernetes node",
               "when": "always"
              }
             ],
             "items": {
              "type": "object",
              "required": [
               "preference",
               "weight"
              ],
              "properties": {
               "preference": {
                "type": "object",
                "properties": {
                 "matchExpressions": {
                  "type": "array",
                  "maxItems": 16,
                  "items": {
                   "type": "object",
                   "required": [
                    "key",
                    "operator"
                   ],
                   "properties": {
                    "key": {
                     "type": "string",
                     "maxLength": 317
                    },
                    "operator": {
                     "type": "string",
                     "enum": [
                      "In",
                      "NotIn",
                      "Exists",
                      "DoesNotExist",
                      "Gt",
                      "Lt"
                     ]
                    },
                    "values": {
                     "type": "array",
                     "maxItems": 128,
                     "items": {
                      "type": "string",
                      "maxLength": 100
                     }
                    }
                   }
                  }
                 },
                 "matchFields": {
                  "type": "array",
                  "maxItems": 16,
                  "items": {
                   "type": "object",
                   "required": [
                    "key",
                    "operator"
                   ],
                   "properties": {
                    "key": {
                     "type": "string",
                     "maxLength": 317
                    },
                    "operator": {
                     "type": "string",
                     "enum": [
                      "In",
                      "NotIn",
                      "Exists",
                      "DoesNotExist",
                      "Gt",
                      "Lt"
                     ]
                    },
                    "values": {
                     "type": "array",
                     "maxItems": 128,
                     "items": {
                      "type": "string",
                      "maxLength": 253
                     }
                    }
                   }
                  }
                 }
                }
               },
               "weight": {
                "type": "integer",
                "format": "int32",
                "minimum": 1,
                "maximum": 100
               }
              }
             }
            }
           }
          },
          "podAffinity": {
           "type": "object",
           "properties": {
            "requiredDuringSchedulingIgnoredDuringExecution": {
             "type": "array",
             "maxItems": 16,
             "rules": [
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(t, ((t.topologyKey.size() <= 317 && t.topologyKey.indexOf('/') <= 253 && t.topologyKey.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(t.labelSelector) || ((!has(t.labelSelector.matchLabels) || t.labelSelector.matchLabels.all(name, (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (t.labelSelector.matchLabels[name].size() <= 63 && t.labelSelector.matchLabels[name].matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))) && (!has(t.labelSelector.matchExpressions) || t.labelSelector.matchExpressions.all(e, (e.key.size() <= 317 && e.key.indexOf('/') <= 253 && e.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(e.values) || e.values.all(v, (v.size() <= 63 && v.matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))))))) && (!has(t.namespaceSelector) || ((!has(t.namespaceSelector.matchLabels) || t.namespaceSelector.matchLabels.all(name, (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (t.namespaceSelector.matchLabels[name].size() <= 63 && t.namespaceSelector.matchLabels[name].matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))) && (!has(t.namespaceSelector.matchExpressions) || t.namespaceSelector.matchExpressions.all(e, (e.key.size() <= 317 && e.key.indexOf('/') <= 253 && e.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(e.values) || e.values.all(v, (v.size() <= 63 && v.matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$'))))))))))",
               "message": "must select by keys and values that labels can have: letters, digits, '-', '_' and '.', at most 63, with a letter or digit at both ends",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(t, ((!has(t.labelSelector) || (!has(t.labelSelector.matchExpressions) || t.labelSelector.matchExpressions.all(e, (e.operator in ['In', 'NotIn']) == ((has(e.values) && e.values.size() > 0))))) && (!has(t.namespaceSelector) || (!has(t.namespaceSelector.matchExpressions) || t.namespaceSelector.matchExpressions.all(e, (e.operator in ['In', 'NotIn']) == ((has(e.values) && e.values.size() > 0)))))))",
               "message": "must have values with the operators In and NotIn, and none with Exists and DoesNotExist",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(t, (!has(t.namespaces) || t.namespaces.all(n, n.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$'))))",
               "message": "must have names of namespaces: at most 63 lower-case letters, digits and inner dashes",
               "when": "always"
              }
             ],
             "items": {
              "type": "object",
              "required": [
               "topologyKey"
              ],
              "properties": {
               "topologyKey": {
                "type": "string",
                "minLength": 1,
                "maxLength": 317
               },
               "labelSelector": {
                "type": "object",
                "properties": {
                 "matchLabels": {
                  "type": "object",
                  "maxProperties": 32,
                  "additionalProperties": {
                   "type": "string",
                   "maxLength": 63
                  }
                 },
                 "matchExpressions": {
                  "type": "array",
                  "maxItems": 16,
                  "items": {
                   "type": "object",
                   "required": [
                    "key",
                    "operator"
                   ],
                   "properties": {
                    "key": {
                     "type": "string",
                     "maxLength": 317
                    },
                    "operator": {
                     "type": "string",
                     "enum": [
                      "In",
                      "NotIn",
                      "Exists",
                      "DoesNotExist"
                     ]
                    },
                    "values": {
                     "type": "array",
                     "maxItems": 64,
                     "items": {
                      "type": "string",
                      "maxLength": 63
                     }
                    }
                   }
                  }
                 }
                }
               },
               "namespaceSelector": {
                "type": "object",
                "properties": {
                 "matchLabels": {
                  "type": "object",
                  "maxProperties": 32,
                  "additionalProperties": {
                   "type": "string",
                   "maxLength": 63
                  }
                 },
                 "matchExpressions": {
                  "type": "array",
                  "maxItems": 16,
                  "items": {
                   "type": "object",
                   "required": [
                    "key",
                    "operator"
                   ],
                   "properties": {
                    "key": {
                     "type": "string",
                     "maxLength": 317
                    },
                    "operator": {
                     "type": "string",
                     "enum": [
                      "In",
                      "NotIn",
                      "Exists",
                      "DoesNotExist"
                     ]
                    },
                    "values": {
                     "type": "array",
                     "maxItems": 64,
                     "items": {
                      "type": "string",
                      "maxLength": 63
                     }
                    }
                   }
                  }
                 }
                }
               },
               "namespaces": {
                "type": "array",
                "maxItems": 64,
                "items": {
                 "type": "string",
                 "maxLength": 253
                }
               }
              }
             }
            },
            "preferredDuringSchedulingIgnoredDuringExecution": {
             "type": "array",
             "maxItems": 16,
             "rules": [
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(p, ((p.podAffinityTerm.topologyKey.size() <= 317 && p.podAffinityTerm.topologyKey.indexOf('/') <= 253 && p.podAffinityTerm.topologyKey.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(p.podAffinityTerm.labelSelector) || ((!has(p.podAffinityTerm.labelSelector.matchLabels) || p.podAffinityTerm.labelSelector.matchLabels.all(name, (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (p.podAffinityTerm.labelSelector.matchLabels[name].size() <= 63 && p.podAffinityTerm.labelSelector.matchLabels[name].matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))) && (!has(p.podAffinityTerm.labelSelector.matchExpressions) || p.podAffinityTerm.labelSelector.matchExpressions.all(e, (e.key.size() <= 317 && e.key.indexOf('/') <= 253 && e.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(e.values) || e.values.all(v, (v.size() <= 63 && v.matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))))))) && (!has(p.podAffinityTerm.namespaceSelector) || ((!has(p.podAffinityTerm.namespaceSelector.matchLabels) || p.podAffinityTerm.namespaceSelector.matchLabels.all(name, (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (p.podAffinityTerm.namespaceSelector.matchLabels[name].size() <= 63 && p.podAffinityTerm.namespaceSelector.matchLabels[name].matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))) && (!has(p.podAffinityTerm.namespaceSelector.matchExpressions) || p.podAffinityTerm.namespaceSelector.matchExpressions.all(e, (e.key.size() <= 317 && e.key.indexOf('/') <= 253 && e.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(e.values) || e.values.all(v, (v.size() <= 63 && v.matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$'))))))))))",
               "message": "must select by keys and values that labels can have: letters, digits, '-', '_' and '.', at most 63, with a letter or digit at both ends",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(p, ((!has(p.podAffinityTerm.labelSelector) || (!has(p.podAffinityTerm.labelSelector.matchExpressions) || p.podAffinityTerm.labelSelector.matchExpressions.all(e, (e.operator in ['In', 'NotIn']) == ((has(e.values) && e.values.size() > 0))))) && (!has(p.podAffinityTerm.namespaceSelector) || (!has(p.podAffinityTerm.namespaceSelector.matchExpressions) || p.podAffinityTerm.namespaceSelector.matchExpressions.all(e, (e.operator in ['In', 'NotIn']) == ((has(e.values) && e.values.size() > 0)))))))",
               "message": "must have values with the operators In and NotIn, and none with Exists and DoesNotExist",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(p, (!has(p.podAffinityTerm.namespaces) || p.podAffinityTerm.namespaces.all(n, n.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$'))))",
               "message": "must have names of namespaces: at most 63 lower-case letters, digits and inner dashes",
               "when": "always"
              }
             ],
             "items": {
              "type": "object",
              "required": [
               "podAffinityTerm",
               "weight"
              ],
              "properties": {
               "podAffinityTerm": {
                "type": "object",
                "required": [
                 "topologyKey"
                ],
                "properties": {
                 "topologyKey": {
                  "type": "string",
                  "minLength": 1,
                  "maxLength": 317
                 },
                 "labelSelector": {
                  "type": "object",
                  "properties": {
                   "matchLabels": {
                    "type": "object",
                    "maxProperties": 32,
                    "additionalProperties": {
                     "type": "string",
                     "maxLength": 63
                    }
                   },
                   "matchExpressions": {
                    "type": "array",
                    "maxItems": 16,
                    "items": {
                     "type": "object",
                     "required": [
                      "key",
                      "operator"
                     ],
                     "properties": {
                      "key": {
                       "type": "string",
                       "maxLength": 317
                      },
                      "operator": {
                       "type": "string",
                       "enum": [
                        "In",
                        "NotIn",
                        "Exists",
                        "DoesNotExist"
                       ]
                      },
                      "values": {
                       "type": "array",
                       "maxItems": 64,
                       "items": {
                        "type": "string",
                        "maxLength": 63
                       }
                      }
                     }
                    }
                   }
                  }
                 },
                 "namespaceSelector": {
                  "type": "object",
                  "properties": {
                   "matchLabels": {
                    "type": "object",
                    "maxProperties": 32,
                    "additionalProperties": {
                     "type": "string",
                     "maxLength": 63
                    }
                   },
                   "matchExpressions": {
                    "type": "array",
                    "maxItems": 16,
                    "items": {
                     "type": "object",
                     "required": [
                      "key",
                      "operator"
                     ],
                     "properties": {
                      "key": {
                       "type": "string",
                       "maxLength": 317
                      },
                      "operator": {
                       "type": "string",
                       "enum": [
                        "In",
                        "NotIn",
                        "Exists",
                        "DoesNotExist"
                       ]
                      },
                      "values": {
                       "type": "array",
                       "maxItems": 64,
                       "items": {
                        "type": "string",
                        "maxLength": 63
                       }
                      }
                     }
                    }
                   }
                  }
                 },
                 "namespaces": {
                  "type": "array",
                  "maxItems": 64,
                  "items": {
                   "type": "string",
                   "maxLength": 253
                  }
                 }
                }
               },
               "weight": {
                "type": "integer",
                "format": "int32",
                "minimum": 1,
                "maximum": 100
               }
              }
             }
            }
           }
          },
          "podAntiAffinity": {
           "type": "object",
           "properties": {
            "requiredDuringSchedulingIgnoredDuringExecution": {
             "type": "array",
             "maxItems": 16,
             "rules": [
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(t, ((t.topologyKey.size() <= 317 && t.topologyKey.indexOf('/') <= 253 && t.topologyKey.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(t.labelSelector) || ((!has(t.labelSelector.matchLabels) || t.labelSelector.matchLabels.all(name, (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (t.labelSelector.matchLabels[name].size() <= 63 && t.labelSelector.matchLabels[name].matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))) && (!has(t.labelSelector.matchExpressions) || t.labelSelector.matchExpressions.all(e, (e.key.size() <= 317 && e.key.indexOf('/') <= 253 && e.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(e.values) || e.values.all(v, (v.size() <= 63 && v.matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))))))) && (!has(t.namespaceSelector) || ((!has(t.namespaceSelector.matchLabels) || t.namespaceSelector.matchLabels.all(name, (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (t.namespaceSelector.matchLabels[name].size() <= 63 && t.namespaceSelector.matchLabels[name].matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))) && (!has(t.namespaceSelector.matchExpressions) || t.namespaceSelector.matchExpressions.all(e, (e.key.size() <= 317 && e.key.indexOf('/') <= 253 && e.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(e.values) || e.values.all(v, (v.size() <= 63 && v.matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$'))))))))))",
               "message": "must select by keys and values that labels can have: letters, digits, '-', '_' and '.', at most 63, with a letter or digit at both ends",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(t, ((!has(t.labelSelector) || (!has(t.labelSelector.matchExpressions) || t.labelSelector.matchExpressions.all(e, (e.operator in ['In', 'NotIn']) == ((has(e.values) && e.values.size() > 0))))) && (!has(t.namespaceSelector) || (!has(t.namespaceSelector.matchExpressions) || t.namespaceSelector.matchExpressions.all(e, (e.operator in ['In', 'NotIn']) == ((has(e.values) && e.values.size() > 0)))))))",
               "message": "must have values with the operators In and NotIn, and none with Exists and DoesNotExist",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(t, (!has(t.namespaces) || t.namespaces.all(n, n.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$'))))",
               "message": "must have names of namespaces: at most 63 lower-case letters, digits and inner dashes",
               "when": "always"
              }
             ],
             "items": {
              "type": "object",
              "required": [
               "topologyKey"
              ],
              "properties": {
               "topologyKey": {
                "type": "string",
                "minLength": 1,
                "maxLength": 317
               },
               "labelSelector": {
                "type": "object",
                "properties": {
                 "matchLabels": {
                  "type": "object",
                  "maxProperties": 32,
                  "additionalProperties": {
                   "type": "string",
                   "maxLength": 63
                  }
                 },
                 "matchExpressions": {
                  "type": "array",
                  "maxItems": 16,
                  "items": {
                   "type": "object",
                   "required": [
                    "key",
                    "operator"
                   ],
                   "properties": {
                    "key": {
                     "type": "string",
                     "maxLength": 317
                    },
                    "operator": {
                     "type": "string",
                     "enum": [
                      "In",
                      "NotIn",
                      "Exists",
                      "DoesNotExist"
                     ]
                    },
                    "values": {
                     "type": "array",
                     "maxItems": 64,
                     "items": {
                      "type": "string",
                      "maxLength": 63
                     }
                    }
                   }
                  }
                 }
                }
               },
               "namespaceSelector": {
                "type": "object",
                "properties": {
                 "matchLabels": {
                  "type": "object",
                  "maxProperties": 32,
                  "additionalProperties": {
                   "type": "string",
                   "maxLength": 63
                  }
                 },
                 "matchExpressions": {
                  "type": "array",
                  "maxItems": 16,
                  "items": {
                   "type": "object",
                   "required": [
                    "key",
                    "operator"
                   ],
                   "properties": {
                    "key": {
                     "type": "string",
                     "maxLength": 317
                    },
                    "operator": {
                     "type": "string",
                     "enum": [
                      "In",
                      "NotIn",
                      "Exists",
                      "DoesNotExist"
                     ]
                    },
                    "values": {
                     "type": "array",
                     "maxItems": 64,
                     "items": {
                      "type": "string",
                      "maxLength": 63
                     }
                    }
                   }
                  }
                 }
                }
               },
               "namespaces": {
                "type": "array",
                "maxItems": 64,
                "items": {
                 "type": "string",
                 "maxLength": 253
                }
               }
              }
             }
            },
            "preferredDuringSchedulingIgnoredDuringExecution": {
             "type": "array",
             "maxItems": 16,
             "rules": [
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(p, ((p.podAffinityTerm.topologyKey.size() <= 317 && p.podAffinityTerm.topologyKey.indexOf('/') <= 253 && p.podAffinityTerm.topologyKey.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(p.podAffinityTerm.labelSelector) || ((!has(p.podAffinityTerm.labelSelector.matchLabels) || p.podAffinityTerm.labelSelector.matchLabels.all(name, (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (p.podAffinityTerm.labelSelector.matchLabels[name].size() <= 63 && p.podAffinityTerm.labelSelector.matchLabels[name].matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))) && (!has(p.podAffinityTerm.labelSelector.matchExpressions) || p.podAffinityTerm.labelSelector.matchExpressions.all(e, (e.key.size() <= 317 && e.key.indexOf('/') <= 253 && e.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(e.values) || e.values.all(v, (v.size() <= 63 && v.matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))))))) && (!has(p.podAffinityTerm.namespaceSelector) || ((!has(p.podAffinityTerm.namespaceSelector.matchLabels) || p.podAffinityTerm.namespaceSelector.matchLabels.all(name, (name.size() <= 317 && name.indexOf('/') <= 253 && name.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (p.podAffinityTerm.namespaceSelector.matchLabels[name].size() <= 63 && p.podAffinityTerm.namespaceSelector.matchLabels[name].matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$')))) && (!has(p.podAffinityTerm.namespaceSelector.matchExpressions) || p.podAffinityTerm.namespaceSelector.matchExpressions.all(e, (e.key.size() <= 317 && e.key.indexOf('/') <= 253 && e.key.matches('^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$')) && (!has(e.values) || e.values.all(v, (v.size() <= 63 && v.matches('^([^\\\\W_]([-.\\\\w]*[^\\\\W_])?)?$'))))))))))",
               "message": "must select by keys and values that labels can have: letters, digits, '-', '_' and '.', at most 63, with a letter or digit at both ends",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(p, ((!has(p.podAffinityTerm.labelSelector) || (!has(p.podAffinityTerm.labelSelector.matchExpressions) || p.podAffinityTerm.labelSelector.matchExpressions.all(e, (e.operator in ['In', 'NotIn']) == ((has(e.values) && e.values.size() > 0))))) && (!has(p.podAffinityTerm.namespaceSelector) || (!has(p.podAffinityTerm.namespaceSelector.matchExpressions) || p.podAffinityTerm.namespaceSelector.matchExpressions.all(e, (e.operator in ['In', 'NotIn']) == ((has(e.values) && e.values.size() > 0)))))))",
               "message": "must have values with the operators In and NotIn, and none with Exists and DoesNotExist",
               "when": "always"
              },
              {
               "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(p, (!has(p.podAffinityTerm.namespaces) || p.podAffinityTerm.namespaces.all(n, n.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$'))))",
               "message": "must have names of namespaces: at most 63 lower-case letters, digits and inner dashes",
               "when": "always"
              }
             ],
             "items": {
              "type": "object",
              "required": [
               "podAffinityTerm",
               "weight"
              ],
              "properties": {
               "podAffinityTerm": {
                "type": "object",
                "required": [
                 "topologyKey"
                ],
                "properties": {
                 "topologyKey": {
                  "type": "string",
                  "minLength": 1,
                  "maxLength": 317
                 },
                 "labelSelector": {
                  "type": "object",
                  "properties": {
                   "matchLabels": {
                    "type": "object",
                    "maxProperties": 32,
                    "additionalProperties": {
                     "type": "string",
                     "maxLength": 63
                    }
                   },
                   "matchExpressions": {
                    "type": "array",
                    "maxItems": 16,
                    "items": {
                     "type": "object",
                     "required": [
                      "key",
                      "operator"
                     ],
                     "properties": {
                      "key": {
                       "type": "string",
                       "maxLength": 317
                      },
                      "operator": {
                       "type": "string",
                       "enum": [
                        "In",
                        "NotIn",
                        "Exists",
                        "DoesNotExist"
                       ]
                      },
                      "values": {
                       "type": "array",
                       "maxItems": 64,
                       "items": {
                        "type": "string",
                        "maxLength": 63
                       }
                      }
                     }
                    }
                   }
                  }
                 },
                 "namespaceSelector": {
                  "type": "object",
                  "properties": {
                   "matchLabels": {
                    "type": "object",
                    "maxProperties": 32,
                    "additionalProperties": {
                     "type": "string",
                     "maxLength": 63
                    }
                   },
                   "matchExpressions": {
                    "type": "array",
                    "maxItems": 16,
                    "items": {
                     "type": "object",
                     "required": [
                      "key",
                      "operator"
                     ],
                     "properties": {
                      "key": {
                       "type": "string",
                       "maxLength": 317
                      },
                      "operator": {
                       "type": "string",
                       "enum": [
                        "In",
                        "NotIn",
                        "Exists",
                        "DoesNotExist"
                       ]
                      },
                      "values": {
                       "type": "array",
                       "maxItems": 64,
                       "items": {
                        "type": "string",
                        "maxLength": 63
                       }
                      }
                     }
                    }
                   }
                  }
                 },
                 "namespaces": {
                  "type": "array",
                  "maxItems": 64,
                  "items": {
                   "type": "string",
                   "maxLength": 253
                  }
                 }
                }
               },
               "weight": {
                "type": "integer",
                "format": "int32",
                "minimum": 1,
                "maximum": 100
               }
              }
             }
            }
           }
          }
         }
        }
       }
      }
     }
    },
    "auxiliaryPods": {
     "type": "object",
     "rules": [
      {
       "rule": "!has(self.labels) || ['name', 'instance', 'component', 'managed-by'].all(key, !(('app.kubernetes.io/' + key) in self.labels))",
       "message": "spec.auxiliaryPods.labels must not set app.kubernetes.io/name, instance, component or managed-by: the operator selects the pods by them",
       "when": "always"
      }
     ],
     "properties": {
      "labels": {
       "type": "object",
       "maxProperties": 32,
       "rules": [
        {
         "rule": "self.all(key, !key.startsWith('raft.crabmq.io/'))",
         "message": "must have no such key: keys under raft.crabmq.io/ are the operator's own",
         "when": "always"
        },
        {
         "rule": "self.all(key, key.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))",
         "message": "must have no such key: a key must be a name of at most 63 letters, digits, '-', '_' and '.', with a DNS prefix and '/' before it if wanted",
         "when": "always"
        },
        {
         "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(key, !key.contains('/') || (key.substring(0, key.indexOf('/')).size() <= 253 && key.substring(0, key.indexOf('/')).matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')))",
         "message": "must have no such key: what is before '/' must be a DNS name, of lower-case letters, digits, '-' and '.'",
         "when": "always"
        }
       ],
       "additionalProperties": {
        "type": "string",
        "maxLength": 63,
        "pattern": "^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$",
        "what": "a label value, at most 63 letters, digits, '-', '_' and '.' with a letter or digit at both ends"
       }
      },
      "annotations": {
       "type": "object",
       "maxProperties": 32,
       "rules": [
        {
         "rule": "self.all(key, !key.startsWith('raft.crabmq.io/'))",
         "message": "must have no such key: keys under raft.crabmq.io/ are the operator's own",
         "when": "always"
        },
        {
         "rule": "self.all(key, key.matches('^([A-Za-z0-9]([-A-Za-z0-9.]{0,251}[A-Za-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))",
         "message": "must have no such key: a key must be a name of at most 63 letters, digits, '-', '_' and '.', with a DNS prefix and '/' before it if wanted",
         "when": "always"
        },
        {
         "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(key, !key.contains('/') || (key.substring(0, key.indexOf('/')).lowerAscii().size() <= 253 && key.substring(0, key.indexOf('/')).lowerAscii().matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')))",
         "message": "must have no such key: what is before '/' must be a DNS name, of lower-case letters, digits, '-' and '.'",
         "when": "always"
        },
        {
         "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.map(key, bytes(key).size() + bytes(self[key]).size()).sum() <= 262000",
         "message": "must have at most 262000 bytes in all",
         "when": "always"
        },
        {
         "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || !('kubernetes.io/config.mirror' in self)",
         "message": "must have no kubernetes.io/config.mirror: a kubelet sets it",
         "when": "always"
        },
        {
         "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || !('controller.kubernetes.io/pod-deletion-cost' in self) || self['controller.kubernetes.io/pod-deletion-cost'].matches('^(0|-?[0-9]{1,9}|-?[12][0-9]{9})$')",
         "message": "must have a whole number as controller.kubernetes.io/pod-deletion-cost",
         "when": "always"
        },
        {
         "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(key, !key.startsWith('container.apparmor.security.beta.kubernetes.io/') || (key.endsWith('/node') && self[key].matches('^(|unconfined|runtime/default|localhost/.*)$')))",
         "message": "must name, under container.apparmor.security.beta.kubernetes.io/, the container node and runtime/default, unconfined or localhost/PROFILE",
         "when": "always"
        },
        {
         "rule": "((self in [dyn(oldSelf)] || optional.of(self) in [dyn(oldSelf)])) || self.all(key, key != 'seccomp.security.alpha.kubernetes.io/pod' || self[key] in ['runtime/default', 'docker/default'])",
         "message": "must have runtime/default as seccomp.security.alpha.kubernetes.io/pod, as the pods have",
         "when": "always"
        }
       ],
       "additionalProperties": {
        "type": "string",
        "maxLength": 8192
       }
      },
      "env": {
       "type": "array",
       "maxItems": 100,
       "rules": [
        {
         "rule": "self.all(one, !one.name.startsWith('RAFT_'))",
         "message": "spec.auxiliaryPods.env cannot have a name that begins with RAFT_: these names are reserved",
         "when": "always"
        },
        {
         "rule": "self.all(one, !has(one.value) || !has(one.valueFrom))",
         "message": "spec.auxiliaryPods.env must have value or valueFrom for a variable, not both",
         "when": "always"
        }
       ],
       "keys": [
        "name"
       ],
       "items": {
        "type": "object",
        "required": [
         "name"
        ],
        "properties": {
         "name": {
          "type": "string",
          "minLength": 1,
          "maxLength": 253
         },
         "value": {
          "type": "string",
          "maxLength": 32768
         },
         "valueFrom": {
          "type": "object",
          "maxProperties": 1,
          "properties": {
           "secretKeyRef": {
            "type": "object",
            "required": [
             "name",
             "key"
            ],
            "properties": {
             "name": {
              "type": "string",
              "minLength": 1,
              "maxLength": 253
             },
             "key": {
              "type": "string",
              "minLength": 1,
              "maxLength": 253
             },
             "optional": {
              "type": "boolean"
             }
            }
           },
           "configMapKeyRef": {
            "type": "object",
            "required": [
             "name",
             "key"
            ],
            "properties": {
             "name": {
              "type": "string",
              "minLength": 1,
              "maxLength": 253
             },
             "key": {
              "type": "string",
              "minLength": 1,
              "maxLength": 253
             },
             "optional": {
              "type": "boolean"
             }
            }
           }
          }
         }
        }
       }
      },
      "resources": {
       "type": "object",
       "rules": [
        {
         "rule": "!has(self.limits) || !('memory' in self.limits) || quantity(string(self.limits['memory'])).compareTo(quantity('256Mi')) >= 0",
         "message": "spec.auxiliaryPods.resources.limits.memory must be at least 256Mi",
         "when": "always"
        },
        {
         "rule": "!has(self.limits) || !has(self.requests) || self.requests.all(name, !(name in self.limits) || quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) <= 0)",
         "message": "spec.auxiliaryPods.resources.requests must not be above spec.auxiliaryPods.resources.limits",
         "when": "always"
        }
       ],
       "properties": {
        "requests": {
         "type": "object",
         "maxProperties": 3,
         "rules": [
          {
           "rule": "self.all(name, ((type(self[name]) == int || type(self[name]) == double || type(self[name]) == string)) && isQuantity(string(self[name])) && quantity(string(self[name])).compareTo(quantity('0')) >= 0)",
           "message": "must have quantities of at least 0, such as 100m, 0.5 or 256Mi",
           "when": "always"
          },
          {
           "rule": "self.all(name, name in ['cpu', 'memory', 'ephemeral-storage'])",
           "message": "must have only cpu, memory and ephemeral-storage",
           "when": "always"
          }
         ],
         "additionalProperties": {
          "type": "quantity",
          "maxLength": 32
         }
        },
        "limits": {
         "type": "object",
         "maxProperties": 3,
         "rules": [
          {
           "rule": "self.all(name, ((type(self[name]) == int || type(self[name]) == double || type(self[name]) == string)) && isQuantity(string(self[name])) && quantity(string(self[name])).compareTo(quantity('0')) >= 0)",
           "message": "must have quantities of at least 0, such as 100m, 0.5 or 256Mi",
           "when": "always"
          },
          {
           "rule": "self.all(name, name in ['cpu', 'memory', 'ephemeral-storage'])",
           "message": "must have only cpu, memory and ephemeral-storage",
           "when": "always"
          }
         ],
         "additionalProperties": {
          "type": "quantity",
          "maxLength": 32
         }
        }
       }
      }
     }
    },
    "raft": {
     "type": "object",
     "default": {
      "tickMs": 100,
      "electionTicks": 10,
      "heartbeatTicks": 1
     },
     "rules": [
      {
       "rule": "self.electionTicks >= 5 * self.heartbeatTicks",
       "message": "spec.raft.electionTicks must be at least 5 times spec.raft.heartbeatTicks: otherwise one late heartbeat triggers an election",
       "when": "always"
      }
     ],
     "properties": {
      "tickMs": {
       "type": "integer",
       "format": "int32",
       "minimum": 10,
       "maximum": 10000,
       "default": 100
      },
      "electionTicks": {
       "type": "integer",
       "format": "int32",
       "minimum": 5,
       "maximum": 1000,
       "default": 10
      },
      "heartbeatTicks": {
       "type": "integer",
       "format": "int32",
       "minimum": 1,
       "maximum": 200,
       "default": 1
      }
     }
    },
    "membership": {
     "type": "object",
     "default": {},
     "properties": {
      "promotionMaxLagEntries": {
       "type": "integer",
       "format": "int32",
       "minimum": 0,
       "maximum": 1000,
       "default": 1000
      },
      "joinTimeoutSeconds": {
       "type": "integer",
       "format": "int32",
       "minimum": 60,
       "maximum": 86400,
       "default": 600
      },
      "autoReplace": {
       "type": "object",
       "properties": {
        "failingDisks": {
         "type": "boolean"
        },
        "unreachableAfterSeconds": {
         "type": "integer",
         "format": "int32",
         "minimum": 60,
         "maximum": 2592000
        }
       }
      },
      "runAbandonedMembers": {
       "type": "boolean"
      }
     }
    },
    "podDisruptionBudget": {
     "type": "object",
     "default": {},
     "properties": {
      "enabled": {
       "type": "boolean",
       "default": true
      }
     }
    },
    "terminationGracePeriodSeconds": {
     "type": "integer",
     "format": "int64",
     "minimum": 10,
     "maximum": 3600,
     "default": 60
    },
    "logLevel": {
     "type": "string",
     "enum": [
      "debug",
      "info",
      "warn",
      "error"
     ],
     "default": "info"
    },
    "connectionsMax": {
     "type": "integer",
     "format": "int32",
     "minimum": 100,
     "maximum": 100000
    },
    "metrics": {
     "type": "object",
     "properties": {
      "userLabels": {
       "type": "string",
       "enum": [
        "IDs",
        "Names"
       ]
      }
     }
    },
    "compaction": {
     "type": "object",
     "properties": {
      "maxAgeSeconds": {
       "type": "integer",
       "format": "int64",
       "rules": [
        {
         "rule": "self == 0 || (self >= 60 && self <= 315360000)",
         "message": "spec.compaction.maxAgeSeconds must be 0, which is no limit, or from 60 to 315360000",
         "when": "always"
        }
       ]
      },
      "maxRevisions": {
       "type": "integer",
       "format": "int64",
       "rules": [
        {
         "rule": "self == 0 || (self >= 1000 && self <= 1000000000000)",
         "message": "spec.compaction.maxRevisions must be 0, which is no limit, or from 1000 to 1000000000000",
         "when": "always"
        }
       ]
      },
      "maxReaderLagSeconds": {
       "type": "integer",
       "format": "int64",
       "rules": [
        {
         "rule": "self == 0 || (self >= 60 && self <= 604800)",
         "message": "spec.compaction.maxReaderLagSeconds must be 0, which turns the waiting off, or from 60 to 604800",
         "when": "always"
        }
       ]
      }
     }
    },
    "integrityChecks": {
     "type": "object",
     "properties": {
      "intervalSeconds": {
       "type": "integer",
       "format": "int64",
       "rules": [
        {
         "rule": "self == 0 || (self >= 60 && self <= 31536000)",
         "message": "spec.integrityChecks.intervalSeconds must be 0, which turns the regular checks off, or from 60 to 31536000",
         "when": "always"
        }
       ]
      },
      "bytesPerSecond": {
       "type": "integer",
       "format": "int64",
       "rules": [
        {
         "rule": "self >= 1048576 && self <= 1099511627776",
         "message": "spec.integrityChecks.bytesPerSecond must be from 1048576 (1 MiB) to 1099511627776",
         "when": "always"
        }
       ]
      }
     }
    },
    "backup": {
     "type": "object",
     "required": [
      "schedule",
      "destination"
     ],
     "rules": [
      {
       "rule": "!has(self.continuous) || !has(self.destination.volume)",
       "message": "spec.backup.continuous needs destination.s3, azure or gcs: a volume cannot be used from two Kubernetes nodes",
       "when": "always"
      },
      {
       "rule": "!has(self.continuous) || !has(self.keepDays)",
       "message": "spec.backup has both continuous and keepDays: continuous.days decides what is kept",
       "when": "always"
      }
     ],
     "properties": {
      "schedule": {
       "type": "string",
       "minLength": 1,
       "maxLength": 1024,
       "rules": [
        {
         "rule": "(self.matches('^([^ ]+( [^ ]+){4}|\\\\s*\\\\S+(\\\\s+\\\\S+){4}\\\\s*|@(hourly|daily|midnight|weekly|monthly|yearly|annually|every [^ ]+))$'))",
         "message": "spec.backup.schedule must have five fields: minute, hour, day of the month, month and day of the week; or use @hourly, @daily, @midnight, @weekly, @monthly, @yearly, @annually or @every DURATION",
         "when": "always"
        }
       ]
      },
      "timeZone": {
       "type": "string",
       "minLength": 1,
       "maxLength": 64
      },
      "destination": {
       "type": "object",
       "rules": [
        {
         "rule": "(has(self.s3) ? 1 : 0) + (has(self.azure) ? 1 : 0) + (has(self.gcs) ? 1 : 0) + (has(self.volume) ? 1 : 0) == 1",
         "message": "must have exactly one of s3, azure, gcs and volume",
         "when": "always"
        }
       ],
       "properties": {
        "s3": {
         "type": "object",
         "required": [
          "bucket"
         ],
         "rules": [
          {
           "rule": "!has(self.kmsKeyId) || !has(self.serverSideEncryption) || self.serverSideEncryption != 'AES256'",
           "message": "cannot have kmsKeyId together with serverSideEncryption AES256: use aws:kms",
           "when": "always"
          }
         ],
         "properties": {
          "bucket": {
           "type": "string",
           "minLength": 1,
           "maxLength": 255,
           "rules": [
            {
             "rule": "!self.contains('/')",
             "message": "must be the name of a bucket; give a folder in it as prefix",
             "when": "always"
            }
           ]
          },
          "prefix": {
           "type": "string",
           "maxLength": 512
          },
          "endpoint": {
           "type": "string",
           "maxLength": 2048,
           "rules": [
            {
             "rule": "self.matches('^https?://[^/ ]+')",
             "message": "must be a URL such as https://minio.storage:9000",
             "when": "always"
            }
           ]
          },
          "region": {
           "type": "string",
           "maxLength": 63
          },
          "forcePathStyle": {
           "type": "boolean"
          },
          "credentialsSecretName": {
           "type": "string",
           "minLength": 1,
           "maxLength": 253
          },
          "authoritySecretName": {
           "type": "string",
           "minLength": 1,
           "maxLength": 253
          },
          "serverSideEncryption": {
           "type": "string",
           "enum": [
            "AES256",
            "aws:kms",
            "aws:kms:dsse"
           ]
          },
          "kmsKeyId": {
           "type": "string",
           "minLength": 1,
           "maxLength": 2048
          }
         }
        },
        "azure": {
         "type": "object",
         "required": [
          "account",
          "container"
         ],
         "properties": {
          "account": {
           "type": "string",
           "maxLength": 24,
           "rules": [
            {
             "rule": "self.matches('^[a-z0-9]{3,24}$')",
             "message": "must be the name of a storage account: 3 to 24 lower-case letters and digits",
             "when": "always"
            }
           ]
          },
          "container": {
           "type": "string",
           "maxLength": 63,
           "rules": [
            {
             "rule": "size(self) >= 3 && self.matches('^[a-z0-9]+(-[a-z0-9]+)*$')",
             "message": "must be the name of a container: 3 to 63 lower-case letters, digits and single inner dashes; give a folder in it as prefix",
             "when": "always"
            }
           ]
          },
          "prefix": {
           "type": "string",
           "maxLength": 512
          },
          "endpoint": {
           "type": "string",
           "maxLength": 2048,
           "rules": [
            {
             "rule": "self.matches('^https?://[^/ ?#@]+(/[^ ?#]*)?$')",
             "message": "must be a URL without a user or a query, such as https://ACCOUNT.blob.core.usgovcloudapi.net; put a SAS token into the Secret",
             "when": "always"
            }
           ]
          },
          "credentialsSecretName": {
           "type": "string",
           "minLength": 1,
           "maxLength": 253
          },
          "authoritySecretName": {
           "type": "string",
           "minLength": 1,
           "maxLength": 253
          }
         }
        },
        "gcs": {
         "type": "object",
         "required": [
          "bucket"
         ],
         "properties": {
          "bucket": {
           "type": "string",
           "maxLength": 222,
           "rules": [
            {
             "rule": "self.matches('^[a-z0-9][-a-z0-9_.]+[a-z0-9]$')",
             "message": "must be the name of a bucket: at least 3 lower-case letters, digits, and inner dashes, dots or underscores; give a folder in it as prefix",
             "when": "always"
            }
           ]
          },
          "prefix": {
           "type": "string",
           "maxLength": 512
          },
          "endpoint": {
           "type": "string",
           "maxLength": 2048,
           "rules": [
            {
             "rule": "self.matches('^https?://[^/ ?#@]+(/[^ ?#]*)?$')",
             "message": "must be a URL without a user or a query, such as https://storage.europe-west3.rep.googleapis.com",
             "when": "always"
            }
           ]
          },
          "credentialsSecretName": {
           "type": "string",
           "minLength": 1,
           "maxLength": 253
          },
          "authoritySecretName": {
           "type": "string",
           "minLength": 1,
           "maxLength": 253
          }
         }
        },
        "volume": {
         "type": "object",
         "required": [
          "claimName"
         ],
         "properties": {
          "claimName": {
           "type": "string",
           "minLength": 1,
           "maxLength": 253
          },
          "path": {
           "type": "string",
           "maxLength": 512,
           "rules": [
            {
             "rule": "!self.matches('(^|/)[.][.](/|$)')",
             "message": "must not contain the path segment ..",
             "when": "always"
            }
           ]
          }
         }
        }
       }
      },
      "encryption": {
       "type": "object",
       "required": [
        "secretName"
       ],
       "properties": {
        "secretName": {
         "type": "string",
         "minLength": 1,
         "maxLength": 253
        }
       }
      },
      "keep": {
       "type": "integer",
       "format": "int32",
       "minimum": 1,
       "maximum": 10000,
       "default": 7
      },
      "keepDays": {
       "type": "integer",
       "format": "int32",
       "minimum": 1,
       "maximum": 36500
      },
      "timeoutSeconds": {
       "type": "integer",
       "format": "int32",
       "minimum": 10,
       "maximum": 604800
      },
      "retries": {
       "type": "integer",
       "format": "int32",
       "minimum": 0,
       "maximum": 9
      },
      "continuous": {
       "type": "object",
       "properties": {
        "days": {
         "type": "integer",
         "format": "int32",
         "minimum": 1,
         "maximum": 3650,
         "default": 7
        }
       }
      },
      "trialRestore": {
       "type": "string",
       "maxLength": 1024,
       "rules": [
        {
         "rule": "(self.matches('^([^ ]+( [^ ]+){4}|\\\\s*\\\\S+(\\\\s+\\\\S+){4}\\\\s*|@(hourly|daily|midnight|weekly|monthly|yearly|annually|every [^ ]+))$'))",
         "message": "spec.backup.trialRestore must have five fields: minute, hour, day of the month, month and day of the week; or use @hourly, @daily, @midnight, @weekly, @monthly, @yearly, @annually or @every DURATION",
         "when": "always"
        }
       ]
      },
      "whileStandby": {
       "type": "boolean"
      },
      "suspend": {
       "type": "boolean",
       "default": false
      }
     }
    },
    "bootstrap": {
     "type": "object",
     "properties": {
      "ifBackupsExist": {
       "type": "string",
       "enum": [
        "Wait",
        "Restore"
       ]
      },
      "ignoreBackupsOf": {
       "type": "array",
       "maxItems": 100,
       "items": {
        "type": "string",
        "minLength": 1,
        "maxLength": 64
       }
      },
      "restore": {
       "type": "object",
       "rules": [
        {
         "rule": "has(self.backupName) != has(self.source)",
         "message": "spec.bootstrap.restore must have either backupName or source",
         "when": "always"
        },
        {
         "rule": "has(self.source) == has(self.path)",
         "message": "spec.bootstrap.restore must have both source and path, or neither",
         "when": "always"
        },
        {
         "rule": "!has(self.toTime) || !has(self.toRevision)",
         "message": "spec.bootstrap.restore has both toTime and toRevision: name only one",
         "when": "always"
        },
        {
         "rule": "!has(self.keepRevision) || !self.keepRevision || !(has(self.raiseRevisionAbove) || has(self.bumpRevision))",
         "message": "spec.bootstrap.restore.keepRevision cannot be combined with raiseRevisionAbove or bumpRevision",
         "when": "always"
        },
        {
         "rule": "!has(self.toTime) || (has(self.path) && self.path.endsWith('/'))",
         "message": "spec.bootstrap.restore.toTime needs a path that ends with '/': the folder of a continuous backup",
         "when": "always"
        },
        {
         "rule": "!has(self.timeline) || (has(self.path) && self.path.endsWith('/'))",
         "message": "spec.bootstrap.restore.timeline needs a path that ends with '/': the folder of a continuous backup",
         "when": "always"
        }
       ],
       "properties": {
        "backupName": {
         "type": "string",
         "minLength": 1,
         "maxLength": 253
        },
        "source": {
         "type": "object",
         "rules": [
          {
           "rule": "(has(self.s3) ? 1 : 0) + (has(self.azure) ? 1 : 0) + (has(self.gcs) ? 1 : 0) + (has(self.volume) ? 1 : 0) == 1",
           "message": "must have exactly one of s3, azure, gcs and volume",
           "when": "always"
          }
         ],
         "properties": {
          "s3": {
           "type": "object",
           "required": [
            "bucket"
           ],
           "rules": [
            {
             "rule": "!has(self.kmsKeyId) || !has(self.serverSideEncryption) || self.serverSideEncryption != 'AES256'",
             "message": "cannot have kmsKeyId together with serverSideEncryption AES256: use aws:kms",
             "when": "always"
            }
           ],
           "properties": {
            "bucket": {
             "type": "string",
             "minLength": 1,
             "maxLength": 255,
             "rules": [
              {
               "rule": "!self.contains('/')",
               "message": "must be the name of a bucket; give a folder in it as prefix",
               "when": "always"
              }
             ]
            },
            "prefix": {
             "type": "string",
             "maxLength": 512
            },
            "endpoint": {
             "type": "string",
             "maxLength": 2048,
             "rules": [
              {
               "rule": "self.matches('^https?://[^/ ]+')",
               "message": "must be a URL such as https://minio.storage:9000",
               "when": "always"
              }
             ]
            },
            "region": {
             "type": "string",
             "maxLength": 63
            },
            "forcePathStyle": {
             "type": "boolean"
            },
            "credentialsSecretName": {
             "type": "string",
             "minLength": 1,
             "maxLength": 253
            },
            "authoritySecretName": {
             "type": "string",
             "minLength": 1,
             "maxLength": 253
            },
            "serverSideEncryption": {
             "type": "string",
             "enum": [
              "AES256",
              "aws:kms",
              "aws:kms:dsse"
             ]
            },
            "kmsKeyId": {
             "type": "string",
             "minLength": 1,
             "maxLength": 2048
            }
           }
          },
          "azure": {
           "type": "object",
           "required": [
            "account",
            "container"
           ],
           "properties": {
            "account": {
             "type": "string",
             "maxLength": 24,
             "rules": [
              {
               "rule": "self.matches('^[a-z0-9]{3,24}$')",
               "message": "must be the name of a storage account: 3 to 24 lower-case letters and digits",
               "when": "always"
              }
             ]
            },
            "container": {
             "type": "string",
             "maxLength": 63,
             "rules": [
              {
               "rule": "size(self) >= 3 && self.matches('^[a-z0-9]+(-[a-z0-9]+)*$')",
               "message": "must be the name of a container: 3 to 63 lower-case letters, digits and single inner dashes; give a folder in it as prefix",
               "when": "always"
              }
             ]
            },
            "prefix": {
             "type": "string",
             "maxLength": 512
            },
            "endpoint": {
             "type": "string",
             "maxLength": 2048,
             "rules": [
              {
               "rule": "self.matches('^https?://[^/ ?#@]+(/[^ ?#]*)?$')",
               "message": "must be a URL without a user or a query, such as https://ACCOUNT.blob.core.usgovcloudapi.net; put a SAS token into the Secret",
               "when": "always"
              }
             ]
            },
            "credentialsSecretName": {
             "type": "string",
             "minLength": 1,
             "maxLength": 253
            },
            "authoritySecretName": {
             "type": "string",
             "minLength": 1,
             "maxLength": 253
            }
           }
          },
          "gcs": {
           "type": "object",
           "required": [
            "bucket"
           ],
           "properties": {
            "bucket": {
             "type": "string",
             "maxLength": 222,
             "rules": [
              {
               "rule": "self.matches('^[a-z0-9][-a-z0-9_.]+[a-z0-9]$')",
               "message": "must be the name of a bucket: at least 3 lower-case letters, digits, and inner dashes, dots or underscores; give a folder in it as prefix",
               "when": "always"
              }
             ]
            },
            "prefix": {
             "type": "string",
             "maxLength": 512
            },
            "endpoint": {
             "type": "string",
             "maxLength": 2048,
             "rules": [
              {
               "rule": "self.matches('^https?://[^/ ?#@]+(/[^ ?#]*)?$')",
               "message": "must be a URL without a user or a query, such as https://storage.europe-west3.rep.googleapis.com",
               "when": "always"
              }
             ]
            },
            "credentialsSecretName": {
             "type": "string",
             "minLength": 1,
             "maxLength": 253
            },
            "authoritySecretName": {
             "type": "string",
             "minLength": 1,
             "maxLength": 253
            }
           }
          },
          "volume": {
           "type": "object",
           "required": [
            "claimName"
           ],
           "properties": {
            "claimName": {
             "type": "string",
             "minLength": 1,
             "maxLength": 253
            },
            "path": {
             "type": "string",
             "maxLength": 512,
             "rules": [
              {
               "rule": "!self.matches('(^|/)[.][.](/|$)')",
               "message": "must not contain the path segment ..",
               "when": "always"
              }
             ]
            }
           }
          }
         }
        },
        "encryption": {
         "type": "object",
         "required": [
          "secretName"
         ],
         "properties": {
          "secretName": {
           "type": "string",
           "minLength": 1,
           "maxLength": 253
          }
         }
        },
        "path": {
         "type": "string",
         "minLength": 1,
         "maxLength": 1024,
         "rules": [
          {
           "rule": "!self.matches('(^|/)[.][.](/|$)')",
           "message": "must not contain the path segment ..",
           "when": "always"
          }
         ]
        },
        "toTime": {
         "type": "string",
         "pattern": "^(\\d{4}-((0[1-9]|1[0-2])-(0[1-9]|1\\d|2[0-8])|(0[13-9]|1[0-2])-(29|30)|(0[13578]|1[02])-31)|(\\d\\d(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)[Tt ]([01]\\d|2[0-3]):[0-5]\\d:([0-5]\\d|60)([.,]\\d+)? ?([Zz]|UTC|[+-]([01]\\d|2[0-3])(:?[0-5]\\d)?)$",
         "what": "the point in time to restore, to the second, such as \"2026-03-10T14:31:59Z\" or \"2026-03-10 16:31:59+02\""
        },
        "toRevision": {
         "type": "integer",
         "format": "int64",
         "minimum": 1
        },
        "timeline": {
         "type": "string",
         "maxLength": 100,
         "pattern": "^[0-9]+(-[0-9A-Za-z.]+)?$",
         "what": "the timeline to restore from, in quotes, such as \"1\""
        },
        "keepRevision": {
         "type": "boolean"
        },
        "raiseRevisionAbove": {
         "type": "integer",
         "format": "int64",
         "minimum": 0,
         "maximum": 280000000000000
        },
        "bumpRevision": {
         "type": "integer",
         "format": "int64",
         "minimum": 1,
         "maximum": 1000000000000
        },
        "skipHashCheck": {
         "type": "boolean"
        }
       }
      }
     }
    },
    "deletionProtection": {
     "type": "boolean"
    },
    "paused": {
     "type": "boolean",
     "default": false
    },
    "suspend": {
     "type": "boolean"
    },
    "tls": {
     "type": "object",
     "rules": [
      {
       "rule": "!has(self.client) || !has(self.client.certificates) || self.client.certificates != 'Require' || (has(self.client.mode) && self.client.mode == 'Require')",
       "message": "spec.tls.client.certificates can only be Require if spec.tls.client.mode is Require too: otherwise a client without a certificate could use plaintext",
       "when": "always"
      },
      {
       "rule": "!has(self.issuerRef) || !has(self.secretName)",
       "message": "spec.tls has both issuerRef and secretName: name only one source of the certificate",
       "when": "always"
      }
     ],
     "properties": {
      "client": {
       "type": "object",
       "properties": {
        "mode": {
         "type": "string",
         "enum": [
          "Off",
          "Allow",
          "Require"
         ]
        },
        "certificates": {
         "type": "string",
         "enum": [
          "None",
          "Optional",
          "Require"
         ]
        },
        "otherSiteSecretName": {
         "type": "string",
         "minLength": 1,
         "maxLength": 253
        },
        "authoritySecretName": {
         "type": "string",
         "minLength": 1,
         "maxLength": 253
        }
       }
      },
      "peers": {
       "type": "object",
       "properties": {
        "enabled": {
         "type": "boolean"
        }
       }
      },
      "secretName": {
       "type": "string",
       "minLength": 1,
       "maxLength": 253
      },
      "additionalNames": {
       "type": "array",
       "maxItems": 100,
       "items": {
        "type": "string",
        "minLength": 1,
        "maxLength": 253
       }
      },
      "issuerRef": {
       "type": "object",
       "required": [
        "name"
       ],
       "properties": {
        "name": {
         "type": "string",
         "minLength": 1,
         "maxLength": 253
        },
        "kind": {
         "type": "string",
         "minLength": 1,
         "maxLength": 63,
         "default": "Issuer"
        },
        "group": {
         "type": "string",
         "minLength": 1,
         "maxLength": 253,
         "default": "cert-manager.io"
        }
       }
      }
     }
    },
    "options": {
     "type": "object",
     "properties": {
      "request-bytes-max": {
       "type": "integer",
       "minimum": 1024,
       "maximum": 67108864
      },
      "slow-request-ms": {
       "type": "integer",
       "minimum": 0,
       "maximum": 600000
      },
      "audit-write-prefixes": {
       "type": "string",
       "minLength": 1,
       "maxLength": 30000,
       "pattern": "^(\\*|[^*,\\x00]*(,[^*,\\x00]*){0,999})$",
       "what": "writes to keys with these prefixes are recorded in the audit log"
      },
      "proposals-pending-max": {
       "type": "integer",
       "minimum": 1,
       "maximum": 1000000
      },
      "proposals-pending-bytes-max": {
       "type": "integer",
       "format": "int64",
       "minimum": 1024,
       "maximum": 4294967296
      },
      "reads-pending-max": {
       "type": "integer",
       "minimum": 1,
       "maximum": 1000000
      },
      "inbox-messages-max": {
       "type": "integer",
       "minimum": 16,
       "maximum": 1000000
      },
      "connection-streams-max": {
       "type": "integer",
       "minimum": 1,
       "maximum": 100000
      },
      "stream-proposals-max": {
       "type": "integer",
       "minimum": 1,
       "maximum": 100000
      },
      "request-timeout-ms": {
       "type": "integer",
       "minimum": 10,
       "maximum": 600000
      },
      "log-retain-entries": {
       "type": "integer",
       "minimum": 1,
       "maximum": 10000000
      },
      "log-retain-bytes": {
       "type": "integer",
       "format": "int64",
       "minimum": 65536,
       "maximum": 68719476736
      },
      "watch-progress-seconds": {
       "type": "integer",
       "minimum": 1,
       "maximum": 86400
      },
      "command-timeout-seconds": {
       "type": "integer",
       "minimum": 0,
       "maximum": 86400
      },
      "query-timeout-seconds": {
       "type": "integer",
       "minimum": 0,
       "maximum": 86400
      },
      "new-formats-after-seconds": {
       "type": "integer",
       "minimum": 0,
       "maximum": 315360000
      },
      "persist-mode": {
       "type": "string",
       "enum": [
        "thread",
        "worker"
       ]
      }
     }
    },
    "env": {
     "type": "array",
     "maxItems": 100,
     "rules": [
      {
       "rule": "self.all(one, !one.name.startsWith('RAFT_') && !(one.name in ['POD_NAME', 'POD_NAMESPACE']))",
       "message": "spec.env cannot have POD_NAME, POD_NAMESPACE or a name that begins with RAFT_: these names are reserved, so set node options in spec.options",
       "when": "always"
      },
      {
       "rule": "self.all(one, !has(one.value) || !has(one.valueFrom))",
       "message": "spec.env must have value or valueFrom for a variable, not both",
       "when": "always"
      }
     ],
     "keys": [
      "name"
     ],
     "items": {
      "type": "object",
      "required": [
       "name"
      ],
      "properties": {
       "name": {
        "type": "string",
        "minLength": 1,
        "maxLength": 253
       },
       "value": {
        "type": "string",
        "maxLength": 32768
       },
       "valueFrom": {
        "type": "object",
        "maxProperties": 1,
        "properties": {
         "secretKeyRef": {
          "type": "object",
          "required": [
           "name",
           "key"
          ],
          "properties": {
           "name": {
            "type": "string",
            "minLength": 1,
            "maxLength": 253
           },
           "key": {
            "type": "string",
            "minLength": 1,
            "maxLength": 253
           },
           "optional": {
            "type": "boolean"
           }
          }
         },
         "configMapKeyRef": {
          "type": "object",
          "required": [
           "name",
           "key"
          ],
          "properties": {
           "name": {
            "type": "string",
            "minLength": 1,
            "maxLength": 253
           },
           "key": {
            "type": "string",
            "minLength": 1,
            "maxLength": 253
           },
           "optional": {
            "type": "boolean"
           }
          }
         }
        }
       }
      }
     }
    },
    "clientService": {
     "type": "object",
     "properties": {
      "type": {
       "type": "string",
       "enum": [
        "ClusterIP",
        "NodePort",
        "LoadBalancer"
       ]
      },
      "annotations": {
       "type": "object",
       "maxProperties": 64,
       "additionalProperties": {
        "type": "string",
        "maxLength": 65536
       }
      },
      "ipFamilyPolicy": {
       "type": "string",
       "enum": [
        "SingleStack",
        "PreferDualStack",
        "RequireDualStack"
       ]
      },
      "appProtocol": {
       "type": "string",
       "enum": [
        "tcp",
        "https",
        "kubernetes.io/h2c"
       ]
      },
      "advertisedAddress": {
       "type": "string",
       "maxLength": 260,
       "rules": [
        {
         "rule": "self.matches('^[A-Za-z0-9.-]+:[0-9]{1,5}$')",
         "message": "spec.clientService.advertisedAddress must be a host and a port, such as db.example.com:2379",
         "when": "always"
        }
       ]
      }
     }
    },
    "networkPolicy": {
     "type": "object",
     "properties": {
      "clients": {
       "type": "array",
       "maxItems": 50,
       "items": {
        "type": "object",
        "properties": {
         "podSelector": {
          "type": "object",
          "properties": {
           "matchLabels": {
            "type": "object",
            "maxProperties": 32,
            "additionalProperties": {
             "type": "string",
             "maxLength": 63
            }
           },
           "matchExpressions": {
            "type": "array",
            "maxItems": 16,
            "items": {
             "type": "object",
             "required": [
              "key",
              "operator"
             ],
             "properties": {
              "key": {
               "type": "string",
               "maxLength": 317
              },
              "operator": {
               "type": "string",
               "enum": [
                "In",
                "NotIn",
                "Exists",
                "DoesNotExist"
               ]
              },
              "values": {
               "type": "array",
               "maxItems": 64,
               "items": {
                "type": "string",
                "maxLength": 63
               }
              }
             }
            }
           }
          }
         },
         "namespaceSelector": {
          "type": "object",
          "properties": {
           "matchLabels": {
            "type": "object",
            "maxProperties": 32,
            "additionalProperties": {
             "type": "string",
             "maxLength": 63
            }
           },
           "matchExpressions": {
            "type": "array",
            "maxItems": 16,
            "items": {
             "type": "object",
             "required": [
              "key",
              "operator"
             ],
             "properties": {
              "key": {
               "type": "string",
               "maxLength": 317
              },
              "operator": {
               "type": "string",
               "enum": [
                "In",
                "NotIn",
                "Exists",
                "DoesNotExist"
               ]
              },
              "values": {
               "type": "array",
               "maxItems": 64,
               "items": {
                "type": "string",
                "maxLength": 63
               }
              }
             }
            }
           }
          }
         },
         "ipBlock": {
          "type": "object",
          "required": [
           "cidr"
          ],
          "properties": {
           "cidr": {
            "type": "string",
            "minLength": 1,
            "maxLength": 64
           },
           "except": {
            "type": "array",
            "maxItems": 50,
            "items": {
             "type": "string",
             "minLength": 1,
             "maxLength": 64
            }
           }
          }
         }
        }
       }
      },
      "metrics": {
       "type": "array",
       "maxItems": 50,
       "items": {
        "type": "object",
        "properties": {
         "podSelector": {
          "type": "object",
          "properties": {
           "matchLabels": {
            "type": "object",
            "maxProperties": 32,
            "additionalProperties": {
             "type": "string",
             "maxLength": 63
            }
           },
           "matchExpressions": {
            "type": "array",
            "maxItems": 16,
            "items": {
             "type": "object",
             "required": [
              "key",
              "operator"
             ],
             "properties": {
              "key": {
               "type": "string",
               "maxLength": 317
              },
              "operator": {
               "type": "string",
               "enum": [
                "In",
                "NotIn",
                "Exists",
                "DoesNotExist"
               ]
              },
              "values": {
               "type": "array",
               "maxItems": 64,
               "items": {
                "type": "string",
                "maxLength": 63
               }
              }
             }
            }
           }
          }
         },
         "namespaceSelector": {
          "type": "object",
          "properties": {
           "matchLabels": {
            "type": "object",
            "maxProperties": 32,
            "additionalProperties": {
             "type": "string",
             "maxLength": 63
            }
           },
           "matchExpressions": {
            "type": "array",
            "maxItems": 16,
            "items": {
             "type": "object",
             "required": [
              "key",
              "operator"
             ],
             "properties": {
              "key": {
               "type": "string",
               "maxLength": 317
              },
              "operator": {
               "type": "string",
               "enum": [
                "In",
                "NotIn",
                "Exists",
                "DoesNotExist"
               ]
              },
              "values": {
               "type": "array",
               "maxItems": 64,
               "items": {
                "type": "string",
                "maxLength": 63
               }
              }
             }
            }
           }
          }
         },
         "ipBlock": {
          "type": "object",
          "required": [
           "cidr"
          ],
          "properties": {
           "cidr": {
            "type": "string",
            "minLength": 1,
            "maxLength": 64
           },
           "except": {
            "type": "array",
            "maxItems": 50,
            "items": {
             "type": "string",
             "minLength": 1,
             "maxLength": 64
            }
           }
          }
         }
        }
       }
      }
     }
    },
    "auth": {
     "type": "object",
     "properties": {
      "mode": {
       "type": "string",
       "enum": [
        "Off",
        "Allow",
        "Require"
       ]
      },
      "certificates": {
       "type": "array",
       "maxItems": 32,
       "items": {
        "type": "string",
        "maxLength": 64,
        "rules": [
         {
          "rule": "(self.size() <= 253 && self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$'))",
          "message": "must be a name of at most 64 lower-case letters, digits, '-' and '.', with a letter or digit at both ends: it becomes a part of a Secret's name",
          "when": "always"
         }
        ]
       }
      },
      "namespaceSelector": {
       "type": "object",
       "rules": [
        {
         "rule": "(!has(self.matchExpressions) || self.matchExpressions.all(e, (e.operator in ['In', 'NotIn']) == ((has(e.values) && e.values.size() > 0))))",
         "message": "an entry of matchExpressions must have values for In and NotIn, and no values for Exists and DoesNotExist",
         "when": "always"
        }
       ],
       "properties": {
        "matchLabels": {
         "type": "object",
         "maxProperties": 32,
         "additionalProperties": {
          "type": "string",
          "maxLength": 63
         }
        },
        "matchExpressions": {
         "type": "array",
         "maxItems": 16,
         "items": {
          "type": "object",
          "required": [
           "key",
           "operator"
          ],
          "properties": {
           "key": {
            "type": "string",
            "maxLength": 317
           },
           "operator": {
            "type": "string",
            "enum": [
             "In",
             "NotIn",
             "Exists",
             "DoesNotExist"
            ]
           },
           "values": {
            "type": "array",
            "maxItems": 64,
            "items": {
             "type": "string",
             "maxLength": 63
            }
           }
          }
         }
        }
       }
      },
      "defaultLimits": {
       "type": "object",
       "properties": {
        "storage": {
         "type": "string",
         "maxLength": 32,
         "rules": [
          {
           "rule": "isQuantity(self) && !quantity(self).isLessThan(quantity('1Ki')) && !quantity(self).isGreaterThan(quantity('1Pi'))",
           "message": "must be a quantity from 1Ki to 1Pi",
           "when": "always"
          }
         ]
        },
        "watches": {
         "type": "integer",
         "format": "int32",
         "minimum": 1
        },
        "callsPerSecond": {
         "type": "integer",
         "format": "int32",
         "minimum": 1
        }
       }
      },
      "maxLimits": {
       "type": "object",
       "properties": {
        "storage": {
         "type": "string",
         "maxLength": 32,
         "rules": [
          {
           "rule": "isQuantity(self) && !quantity(self).isLessThan(quantity('1Ki')) && !quantity(self).isGreaterThan(quantity('1Pi'))",
           "message": "must be a quantity from 1Ki to 1Pi",
           "when": "always"
          }
         ]
        },
        "watches": {
         "type": "integer",
         "format": "int32",
         "minimum": 1
        },
        "callsPerSecond": {
         "type": "integer",
         "format": "int32",
         "minimum": 1
        }
       }
      },
      "tenants": {
       "type": "array",
       "maxItems": 1000,
       "keys": [
        "namespace",
        "name"
       ],
       "items": {
        "type": "object",
        "required": [
         "namespace",
         "name"
        ],
        "properties": {
         "namespace": {
          "type": "string",
          "maxLength": 63,
          "pattern": "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$",
          "what": "the namespace of the tenant's RaftUser"
         },
         "name": {
          "type": "string",
          "maxLength": 253,
          "pattern": "^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$",
          "what": "the name of the tenant's RaftUser"
         },
         "maxLimits": {
          "type": "object",
          "properties": {
           "storage": {
            "type": "string",
            "maxLength": 32,
            "rules": [
             {
              "rule": "isQuantity(self) && !quantity(self).isLessThan(quantity('1Ki')) && !quantity(self).isGreaterThan(quantity('1Pi'))",
              "message": "must be a quantity from 1Ki to 1Pi",
              "when": "always"
             }
            ]
           },
           "watches": {
            "type": "integer",
            "format": "int32",
            "minimum": 1
           },
           "callsPerSecond": {
            "type": "integer",
            "format": "int32",
            "minimum": 1
           }
          }
         },
         "suspend": {
          "type": "boolean"
         }
        }
       }
      },
      "maxCertificateDays": {
       "type": "integer",
       "format": "int32",
       "minimum": 1,
       "maximum": 730
      },
      "maxRetained": {
       "type": "integer",
       "format": "int32",
       "minimum": 1
      }
     }
    }
   }
  }
 }
};
