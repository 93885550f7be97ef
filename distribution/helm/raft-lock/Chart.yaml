apiVersion: v2
name: raft-lock
description: A distributed lock service on Raft, with fencing tokens
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.27.0-0"
keywords: [lock, raft, leader-election, fencing]
