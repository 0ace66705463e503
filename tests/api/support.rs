//! What the records use. None of it is ever called.
#![allow(dead_code, clippy::too_many_arguments)]

pub use std::marker::PhantomData as Of;

pub trait Anything {}

impl<T: ?Sized> Anything for T {}

pub const fn any<T>() -> T {
    unreachable!()
}

pub fn is_send(_: impl Send) {}

/// Calls whose arguments must have exactly the types of the function's parameters.
macro_rules! calls {
    ($($name:ident($($type:ident)*))*) => {$(
        pub fn $name<$($type,)* R>($(_: $type,)* _: impl FnOnce($($type),*) -> R) -> R {
            any()
        }
    )*};
}

calls! {
    call0() call1(A) call2(A B) call3(A B C) call4(A B C D) call5(A B C D E) call6(A B C D E F)
    call7(A B C D E F G) call8(A B C D E F G H) call9(A B C D E F G H I)
}
