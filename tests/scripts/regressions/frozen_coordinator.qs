# A hypervisor freezes n1, and its monotonic clock with it. Afterwards its requests are served again.
cluster nodes=3 conflict=vector_clock
tick 1s
suspend n1
tick 5s
put n2 color red retries=2 as=red
resume n1
tick 2s
put n1 color blue context=red level=all
expect n3 holds color blue
