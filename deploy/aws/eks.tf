locals {
  # EKS attaches this group to the control plane and to all managed nodes.
  cluster_security_group = aws_eks_cluster.this.vpc_config[0].cluster_security_group_id
}

resource "aws_eks_cluster" "this" {
  name                      = var.name
  version                   = var.kubernetes_version
  role_arn                  = aws_iam_role.this["cluster"].arn
  enabled_cluster_log_types = ["audit"]

  access_config {
    authentication_mode                         = "API"
    bootstrap_cluster_creator_admin_permissions = true
  }

  vpc_config {
    subnet_ids              = values(aws_subnet.private)[*].id
    endpoint_private_access = true
    endpoint_public_access  = length(var.admin_cidrs) > 0
    public_access_cidrs     = length(var.admin_cidrs) > 0 ? var.admin_cidrs : null
  }

  depends_on = [aws_iam_role_policy_attachment.this, aws_route_table_association.private]
}

resource "aws_vpc_security_group_ingress_rule" "api" {
  security_group_id = local.cluster_security_group
  cidr_ipv4         = var.vpc_cidr
  ip_protocol       = "tcp"
  from_port         = 443
  to_port           = 443
}

# A new version of a template replaces a group's machines one by one, and respects disruption
# budgets. A change of the group's own `instance_types` would destroy them all at once.
resource "aws_launch_template" "this" {
  for_each      = { general = var.general_instance_type, store = var.store_instance_type }
  name_prefix   = "${var.name}-${each.key}-"
  instance_type = each.value

  # With one hop, only the machine's own network gets the credentials of its role. The CNI and the
  # Pod Identity agent run there. The EBS driver has its own role, and asks Kubernetes for metadata.
  metadata_options {
    http_endpoint               = "enabled"
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }
}

resource "aws_eks_node_group" "general" {
  cluster_name           = aws_eks_cluster.this.name
  version                = aws_eks_cluster.this.version
  node_group_name_prefix = "general-"
  node_role_arn          = aws_iam_role.this["node"].arn
  subnet_ids             = values(aws_subnet.private)[*].id

  launch_template {
    id      = aws_launch_template.this["general"].id
    version = aws_launch_template.this["general"].latest_version
  }

  scaling_config {
    min_size     = 2
    desired_size = 2
    max_size     = 3
  }

  lifecycle {
    create_before_destroy = true
  }
}

# One group per zone: a replacement instance must start where its EBS volume is.
resource "aws_eks_node_group" "store" {
  for_each               = local.zones
  cluster_name           = aws_eks_cluster.this.name
  version                = aws_eks_cluster.this.version
  node_group_name_prefix = "store-${each.key}-"
  node_role_arn          = aws_iam_role.this["node"].arn
  subnet_ids             = [aws_subnet.private[each.key].id]
  labels                 = { dedicated = "quorate" }

  launch_template {
    id      = aws_launch_template.this["store"].id
    version = aws_launch_template.this["store"].latest_version
  }

  taint {
    key    = "dedicated"
    value  = "quorate"
    effect = "NO_SCHEDULE"
  }

  scaling_config {
    min_size     = var.store_nodes_per_zone
    desired_size = var.store_nodes_per_zone
    max_size     = var.store_nodes_per_zone + 1
  }

  # If a group must be replaced after all, its pods have somewhere to go.
  lifecycle {
    create_before_destroy = true
  }
}

resource "aws_eks_addon" "this" {
  for_each = {
    vpc-cni                = jsonencode({ enableNetworkPolicy = "true" })
    coredns                = null
    kube-proxy             = null
    eks-pod-identity-agent = null
  }
  cluster_name                = aws_eks_cluster.this.name
  addon_name                  = each.key
  configuration_values        = each.value
  resolve_conflicts_on_create = "OVERWRITE"
  depends_on                  = [aws_eks_node_group.general]
}

resource "aws_eks_addon" "volumes" {
  cluster_name = aws_eks_cluster.this.name
  addon_name   = "aws-ebs-csi-driver"

  pod_identity_association {
    role_arn        = aws_iam_role.this["volumes"].arn
    service_account = "ebs-csi-controller-sa"
  }

  depends_on = [aws_eks_addon.this]
}
