//! Keeps the code that drops a large type out of the main wasm module.

use std::borrow::BorrowMut;
use std::ops::{Deref, DerefMut};

/// A value that is dropped through a vtable. The code for that loads with the module that creates the
/// value, instead of with every module that has a signal for it.
pub struct Deferred<T>(Box<dyn BorrowMut<T> + Send + Sync>);

impl<T: Send + Sync + 'static> Deferred<T> {
    pub(super) fn new(value: T) -> Self {
        Self(Box::new(value))
    }
}

impl<T> Deref for Deferred<T> {
    type Target = T;

    fn deref(&self) -> &T {
        (*self.0).borrow()
    }
}

impl<T> DerefMut for Deferred<T> {
    fn deref_mut(&mut self) -> &mut T {
        (*self.0).borrow_mut()
    }
}

impl<T: Clone + Send + Sync + 'static> Clone for Deferred<T> {
    fn clone(&self) -> Self {
        Self::new(T::clone(self))
    }
}
