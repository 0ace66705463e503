# The provider validates ARNs, so the mock cannot use random strings for them.
mock_provider "aws" {
  mock_resource "aws_iam_role" {
    defaults = { arn = "arn:aws:iam::123456789012:role/mock" }
  }
  mock_resource "aws_cloudwatch_log_group" {
    defaults = { arn = "arn:aws:logs:us-east-1:123456789012:log-group:mock" }
  }
  mock_resource "aws_lb" {
    defaults = { arn = "arn:aws:elasticloadbalancing:us-east-1:123456789012:loadbalancer/net/mock/1" }
  }
  mock_resource "aws_lb_target_group" {
    defaults = { arn = "arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/mock/1" }
  }
  mock_resource "aws_launch_template" {
    defaults = { id = "lt-0123456789abcdef0", latest_version = 7 }
  }
  mock_resource "aws_eks_node_group" {
    defaults = { resources = [{ autoscaling_groups = [{ name = "mock" }], remote_access_security_group_id = "" }] }
  }
}

run "private_in_three_zones_by_default" {
  command = plan

  assert {
    condition     = join(" ", values(aws_subnet.private)[*].cidr_block) == "10.0.0.0/19 10.0.32.0/19 10.0.64.0/19"
    error_message = "Unexpected private subnets."
  }
  assert {
    condition     = join(" ", values(aws_subnet.public)[*].cidr_block) == "10.0.96.0/19 10.0.128.0/19 10.0.160.0/19"
    error_message = "Unexpected public subnets."
  }
  assert {
    condition     = length(aws_nat_gateway.this) == 3 && length(aws_eks_node_group.store) == 3
    error_message = "Each zone needs its own NAT gateway and node group."
  }
  assert {
    condition     = aws_lb.this.internal && !aws_eks_cluster.this.vpc_config[0].endpoint_public_access
    error_message = "Nothing may face the internet by default."
  }
  assert {
    condition = alltrue([
      for name, port in yamldecode(output.helm_values).service.nodePorts : aws_lb_target_group.this[name].port == port
    ])
    error_message = "The load balancer must target the chart's node ports."
  }
}

run "pods_cannot_use_the_role_of_their_machine" {
  command = plan

  assert {
    condition = alltrue([
      for template in aws_launch_template.this :
      template.metadata_options[0].http_tokens == "required" && template.metadata_options[0].http_put_response_hop_limit == 1
    ])
    error_message = "Instance metadata must need a token that does not travel beyond the machine."
  }
}

run "public_only_for_the_listed_clients" {
  command = plan

  variables {
    public_client_cidrs = ["203.0.113.0/24"]
  }

  assert {
    condition     = !aws_lb.this.internal && toset(values(aws_vpc_security_group_ingress_rule.clients)[*].cidr_ipv4) == toset(["203.0.113.0/24"])
    error_message = "Exactly the listed clients must reach the load balancer."
  }
}

run "machines_follow_the_template_and_the_control_plane" {
  command = plan

  variables {
    store_instance_type = "m7i.large"
    kubernetes_version  = "1.34"
  }

  assert {
    condition     = aws_launch_template.this["store"].instance_type == "m7i.large"
    error_message = "The instance type must be in the launch template."
  }
  assert {
    condition = alltrue([
      for group in concat([aws_eks_node_group.general], values(aws_eks_node_group.store)) :
      group.version == "1.34" && group.launch_template[0].version == "7"
    ])
    error_message = "Every group must follow the Kubernetes version and the latest template."
  }
  assert {
    condition = alltrue([
      for group in aws_eks_node_group.store : !contains(group.instance_types, "m7i.large")
    ])
    error_message = "An instance type in a group would replace it when it changes."
  }
  assert {
    condition = alltrue([
      for group in aws_lb_target_group.this : group.health_check[0].path == "/health/serving"
    ])
    error_message = "The load balancer must route by a node's own state."
  }
}

run "two_zones_are_refused" {
  command = plan

  variables {
    zone_letters = ["a", "b"]
  }

  expect_failures = [var.zone_letters]
}
