//! The pointer through which one service holds another.

use std::borrow::Borrow;
use std::ops::Deref;
use std::sync::Arc;

/// Like an `Arc<T>`, but `Send` and `Sync` by declaration.
///
/// With plain `Arc`s, the compiler proves those traits for every field of every service that a future
/// can reach, and does so again for each future. That took most of the time of checking the services.
pub struct Handle<T>(Arc<dyn Borrow<T> + Send + Sync>);

impl<T: Send + Sync + 'static> Handle<T> {
    pub fn new(value: T) -> Self {
        Self(Arc::new(value))
    }
}

impl<T: Default + Send + Sync + 'static> Default for Handle<T> {
    fn default() -> Self {
        Self::new(T::default())
    }
}

impl<T: Send + Sync + 'static> From<Arc<T>> for Handle<T> {
    fn from(value: Arc<T>) -> Self {
        Self(value)
    }
}

impl<T> Clone for Handle<T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<T> Deref for Handle<T> {
    type Target = T;

    fn deref(&self) -> &T {
        (*self.0).borrow()
    }
}
