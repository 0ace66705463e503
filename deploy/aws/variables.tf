variable "name" {
  description = "Name of the EKS cluster, and prefix of the other resources."
  type        = string
  default     = "quorate"

  validation {
    condition     = can(regex("^[a-z][a-z0-9-]{0,22}[a-z0-9]$", var.name))
    error_message = "Allowed: 2 to 24 lower-case letters, digits and inner hyphens."
  }
}

variable "region" {
  description = "AWS region."
  type        = string
  default     = "us-east-1"
}

variable "zone_letters" {
  description = "The three availability zones, without the region."
  type        = list(string)
  default     = ["a", "b", "c"]

  validation {
    condition     = length(var.zone_letters) == 3 && length(distinct(var.zone_letters)) == 3
    error_message = "Allowed: three different zones, so that a quorum survives the loss of one."
  }
}

variable "vpc_cidr" {
  description = "Address range of the VPC. Each of the six subnets takes an eighth."
  type        = string
  default     = "10.0.0.0/16"
}

variable "kubernetes_version" {
  description = "EKS version, also of the machines. The default is the latest at creation."
  type        = string
  default     = null
}

variable "general_instance_type" {
  description = "x86 instance type for add-ons and applications."
  type        = string
  default     = "t3.medium"
}

variable "store_instance_type" {
  description = "x86 instance type for quorate. For benchmarks, choose one without CPU credits."
  type        = string
  default     = "t3.large"
}

variable "store_nodes_per_zone" {
  description = "Instances for quorate in each zone."
  type        = number
  default     = 1
}

variable "admin_cidrs" {
  description = "Internet addresses that may reach the Kubernetes API. Empty: only the VPC."
  type        = list(string)
  default     = []
}

variable "public_client_cidrs" {
  description = "Internet addresses that may reach quorate. Empty: the load balancer is internal."
  type        = list(string)
  default     = []
}
