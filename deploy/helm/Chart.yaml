apiVersion: v2
name: quorate
description: A Dynamo-style replicated key-value store
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.30.0-0"
