// Takes one send or one run through the layers of middleware, and notices if one of them misuses `next`.

'use strict';

/**
 * Remembers whether anything has waited for it. Timing alone can't tell that if a handler ends at once.
 * @extends {Promise<void>}
 */
class WatchedPromise extends Promise {
    isAwaited = false;

    /** @type {Promise<void>['then']} */
    then(onFulfilled, onRejected) {
        this.isAwaited = true;
        return super.then(onFulfilled, onRejected);
    }

    /** Keeps a rejection that middleware ignores from ending the process. */
    silence() {
        void super.then(undefined, () => {});
    }
}

/** @param {Promise<void>} promise */
function watch(promise) {
    const watched = new WatchedPromise((resolve, reject) => promise.then(resolve, reject));
    watched.silence();
    return watched;
}

/** @template S, T */
class Invocation {
    /** The action's own result, whatever the middleware has made of it. @type {Promise<T> | undefined} */
    result;
    /** The first reason why the call can't succeed, which outer layers can't swallow. @type {unknown} */
    #fault;
    #layers;
    #subject;
    #action;
    #mustAwait;

    /**
     * @param {((subject: S, next: () => Promise<void>) => unknown)[]} layers
     * @param {S} subject
     * @param {() => Promise<T>} action
     * @param {{mustAwait: boolean}} rules
     */
    constructor(layers, subject, action, {mustAwait}) {
        this.#layers = layers;
        this.#subject = subject;
        this.#action = action;
        this.#mustAwait = mustAwait;
    }

    /** Never settles while the action runs, and resolves only if it has run. */
    async run() {
        await this.#enter(0);
        if (this.#fault || !this.result) {
            throw this.#fault;
        }
    }

    /** @param {number} depth */
    async #enter(depth) {
        if (depth === this.#layers.length) {
            this.result = this.#action();
            await this.result;
            return;
        }
        /** @type {WatchedPromise | undefined} */
        let inner;
        let hasInnerEnded = false;
        let hasReturned = false;
        const next = () => {
            if (inner || hasReturned) {
                return watch(Promise.reject(this.#misuse('has called next twice, or after returning')));
            }
            const entered = this.#enter(depth + 1).finally(() => {
                hasInnerEnded = true;
            });
            inner = watch(entered);
            return inner;
        };
        try {
            await this.#layers[depth](this.#subject, next);
            if (!inner) {
                throw this.#misuse('has returned without calling next');
            }
            if (this.#mustAwait) {
                if (!(inner.isAwaited && hasInnerEnded)) {
                    throw this.#misuse('has returned without waiting for the handler');
                }
                await inner; // This throws an error that the layer has swallowed, so the outer layers see it too.
            }
        } catch (error) {
            if (!this.result) {
                this.#fault ??= error;
            }
            throw error;
        } finally {
            hasReturned = true;
            await Promise.allSettled([inner]);
        }
    }

    /** @param {string} mistake */
    #misuse(mistake) {
        const error = new Error(`a middleware ${mistake}; it must await or return next() once`);
        this.#fault ??= error;
        return error;
    }
}

exports.Invocation = Invocation;
