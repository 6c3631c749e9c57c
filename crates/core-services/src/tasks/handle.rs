//! Hands tokio every task as the same boxed type.
//!
//! Tokio's code for a task is compiled again for each type of future or closure, which for dozens of
//! types is a large part of this crate's build.

use futures::FutureExt;
use futures::future::BoxFuture;
use std::any::Any;
use std::marker::PhantomData;
use std::pin::Pin;
use std::task::{Context, Poll};
use tokio::task::{JoinError, JoinHandle};

type AnyOutput = Box<dyn Any + Send>;
pub(super) type Work = BoxFuture<'static, AnyOutput>;

/// The output of a task, or an error if the task panicked or was aborted.
pub struct Task<T> {
    handle: JoinHandle<AnyOutput>,
    output: PhantomData<fn() -> T>,
}

impl<T> Task<T> {
    /// `work` must return a `T`.
    pub(super) fn start(work: Work) -> Self {
        Self { handle: tokio::spawn(work), output: PhantomData }
    }

    pub fn abort(&self) {
        self.handle.abort();
    }
}

impl<T: 'static> Future for Task<T> {
    type Output = Result<T, JoinError>;

    #[expect(
        clippy::expect_used,
        reason = "a `Task<T>` is only built from work that returns a `T`"
    )]
    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let restore =
            |output: AnyOutput| *output.downcast().expect("the output has its task's type");
        self.handle.poll_unpin(context).map_ok(restore)
    }
}

/// Runs `work` on a thread that may block. It counts as part of the request or task that awaits it.
pub fn spawn_blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Task<T> {
    let work: Box<dyn FnOnce() -> AnyOutput + Send> = Box::new(move || box_output(work()));
    Task { handle: tokio::task::spawn_blocking(work), output: PhantomData }
}

/// Starts a task that `/metrics` does not count, for code that also runs without an engine.
pub(crate) fn spawn_untracked<T: Send + 'static>(
    work: impl Future<Output = T> + Send + 'static,
) -> Task<T> {
    Task::start(erase(work))
}

pub(super) fn erase<T: Send + 'static>(work: impl Future<Output = T> + Send + 'static) -> Work {
    work.map(box_output).boxed()
}

fn box_output<T: Send + 'static>(output: T) -> AnyOutput {
    Box::new(output)
}
