//! Clients that work through their operations in order, each on its own thread, while the scenario
//! goes on.

use labrt::channel::{Sender, unbounded};
use labrt::record::atomic::Number;
use labrt::thread;
use scenario::Client;
use std::sync::Arc;

type Operation<C> = Box<dyn FnOnce(&mut C) + Send>;

/// The clients of a scenario, whose clerks have type `C`. Their threads end when this is dropped.
pub struct ClientQueues<C> {
    /// For each client, its queue, and the number of its operations that have not returned.
    queues: Vec<(Sender<Operation<C>>, Arc<Number>)>,
}

impl<C: Send + 'static> ClientQueues<C> {
    /// Starts clients 1 to 3. `make_client` gets the number.
    pub fn start(mut make_client: impl FnMut(usize) -> C) -> ClientQueues<C> {
        let start = |number| {
            let (mut client, pending) = (make_client(number), Arc::new(Number::new(0)));
            let ((queue, operations), count) = (unbounded::<Operation<C>>(), pending.clone());
            let work = move || {
                for operation in operations {
                    operation(&mut client);
                    count.update(|count| count.checked_sub(1));
                }
            };
            let thread = thread::Builder::new().name(format!("client-{number}"));
            thread.spawn(work).expect("cannot start the client's thread");
            (queue, pending)
        };
        ClientQueues { queues: (1..=3).map(start).collect() }
    }

    /// Lets the client carry out the operation after its earlier ones.
    pub fn push(&self, client: Client, operation: impl FnOnce(&mut C) + Send + 'static) {
        let (queue, pending) = &self.queues[client.0 as usize - 1];
        pending.add(1);
        // The thread has ended only if the test has failed.
        let _ = queue.send(Box::new(operation));
    }

    /// The clients that have operations left.
    pub fn busy(&self) -> impl Iterator<Item = Client> {
        let clients = self.queues.iter().zip(1..);
        clients.filter(|((_, pending), _)| pending.get() > 0).map(|it| Client(it.1))
    }

    pub fn is_idle(&self) -> bool {
        self.busy().next().is_none()
    }

    /// Fails the test unless all operations return in time. The faults must be over.
    pub fn check_answered(&self, stage: &mut crate::Stage) {
        let limit = stage.progress_limit();
        stage.wait_until(limit, |_| self.is_idle());
        if let Some(client) = self.busy().next() {
            let failure = harness::failure!(
                ClerkAnswered,
                "client {client} is still waiting {limit:.0?} after the faults have ended"
            );
            stage.group().testbed().report_with_statuses(failure);
            harness::checks::leave();
        }
    }
}
