apiVersion: v1
kind: ServiceAccount
metadata:
  name: meridian
---
# Add other resources with resourceNames: a target must not scale Meridian's own StatefulSet.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: meridian-autoscale
rules:
  - {apiGroups: [apps], resources: [deployments], verbs: [get]}
  - {apiGroups: [apps], resources: [deployments/scale], verbs: [get, patch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: meridian-autoscale
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: meridian-autoscale}
subjects:
  - {kind: ServiceAccount, name: meridian}
