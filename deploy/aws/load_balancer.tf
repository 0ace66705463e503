# A network load balancer in front of the chart's node ports. TLS ends at the quorate nodes.

locals {
  ports        = { grpc = 7101, http = 7201, redis = 6379 }
  node_ports   = { grpc = 30101, http = 30201, redis = 30379 }
  is_public    = length(var.public_client_cidrs) > 0
  client_cidrs = local.is_public ? var.public_client_cidrs : [var.vpc_cidr]
  lb_subnets   = values(local.is_public ? aws_subnet.public : aws_subnet.private)
}

resource "aws_security_group" "lb" {
  name_prefix = "${var.name}-lb-"
  vpc_id      = aws_vpc.this.id
}

resource "aws_vpc_security_group_ingress_rule" "clients" {
  for_each          = { for pair in setproduct(keys(local.ports), local.client_cidrs) : join(" ", pair) => pair }
  security_group_id = aws_security_group.lb.id
  cidr_ipv4         = each.value[1]
  ip_protocol       = "tcp"
  from_port         = local.ports[each.value[0]]
  to_port           = local.ports[each.value[0]]
}

resource "aws_vpc_security_group_egress_rule" "to_nodes" {
  for_each                     = local.node_ports
  security_group_id            = aws_security_group.lb.id
  referenced_security_group_id = local.cluster_security_group
  ip_protocol                  = "tcp"
  from_port                    = each.value
  to_port                      = each.value
}

resource "aws_vpc_security_group_ingress_rule" "from_lb" {
  for_each                     = local.node_ports
  security_group_id            = local.cluster_security_group
  referenced_security_group_id = aws_security_group.lb.id
  ip_protocol                  = "tcp"
  from_port                    = each.value
  to_port                      = each.value
}

resource "aws_lb" "this" {
  name                             = var.name
  load_balancer_type               = "network"
  internal                         = !local.is_public
  subnets                          = local.lb_subnets[*].id
  security_groups                  = [aws_security_group.lb.id]
  enable_cross_zone_load_balancing = true
}

resource "aws_lb_target_group" "this" {
  for_each             = local.node_ports
  name                 = "${var.name}-${each.key}"
  vpc_id               = aws_vpc.this.id
  protocol             = "TCP"
  port                 = each.value
  preserve_client_ip   = false
  deregistration_delay = 30

  health_check {
    protocol            = "HTTPS"
    port                = local.node_ports.http
    path                = "/health/serving"
    interval            = 10
    timeout             = 5
    healthy_threshold   = 2
    unhealthy_threshold = 2
  }
}

resource "aws_lb_listener" "this" {
  for_each          = local.ports
  load_balancer_arn = aws_lb.this.arn
  protocol          = "TCP"
  port              = each.value

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.this[each.key].arn
  }
}

resource "aws_autoscaling_attachment" "store" {
  for_each               = { for pair in setproduct(keys(local.ports), keys(local.zones)) : join(" ", pair) => pair }
  lb_target_group_arn    = aws_lb_target_group.this[each.value[0]].arn
  autoscaling_group_name = aws_eks_node_group.store[each.value[1]].resources[0].autoscaling_groups[0].name
}
